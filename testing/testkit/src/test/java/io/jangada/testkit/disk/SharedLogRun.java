package io.jangada.testkit.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.device.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A shared log with small segments on a simulated disk, and the expected content of its groups. */
final class SharedLogRun {
    static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    static final int SEGMENT_BYTES = 64 << 10;

    final SimDisk disk;
    final Random random;
    final List<ModelledGroup> groups;
    private final Map<GroupId, SharedLogView> views = new HashMap<>();
    private @Nullable SharedLog log;
    /** The group whose creation or removal is in progress. */
    private @Nullable GroupId changing;

    private long nowNanos;

    SharedLogRun(long seed) {
        this(new SimDisk("shared"), new Random(seed), new ArrayList<>());
    }

    private SharedLogRun(SimDisk disk, Random random, List<ModelledGroup> groups) {
        this.disk = disk;
        this.random = random;
        this.groups = groups;
    }

    /** Returns a run on a copy of the disk. It shares the expected content, so it must not write new entries. */
    SharedLogRun onCopy() {
        return new SharedLogRun(disk.copy(), random, groups);
    }

    static LogOptions options(Random random) {
        return new LogOptions(SEGMENT_BYTES, 16 << 10, 1, random::nextLong, Runnable::run, 0);
    }

    SharedLog log() {
        return requireNonNull(log);
    }

    SharedLogView view(ModelledGroup group) {
        return requireNonNull(views.get(group.id));
    }

    /** Opens the log and all groups. An interrupted creation or removal may have happened or not. */
    SharedLogRun open() throws IOException {
        return open(options(random));
    }

    SharedLogRun open(LogOptions options) throws IOException {
        log = SharedLog.open(disk, OWNER, options);
        GroupId unsure = changing;
        if (unsure != null && groups.stream().noneMatch(group -> group.id.equals(unsure))) {
            log().remove(unsure);
        }
        groups.removeIf(group -> group.id.equals(unsure) && !log().groups().contains(unsure));
        changing = null;
        assertThat(log().groups())
                .containsExactlyInAnyOrderElementsOf(
                        groups.stream().map(group -> group.id).toList());
        for (ModelledGroup group : groups) {
            views.put(group.id, log().open(group.id, new MemoryDisk()));
        }
        return this;
    }

    /** Closes the view of a group, and returns a new one. */
    SharedLogView reopen(ModelledGroup group) throws IOException {
        view(group).close();
        views.put(group.id, log().open(group.id, new MemoryDisk()));
        return view(group);
    }

    SharedLogRun create(int count) throws IOException {
        for (int id = 1; id <= count; id++) {
            create(new GroupId(id));
        }
        return this;
    }

    private void create(GroupId id) throws IOException {
        changing = id;
        SharedLogView view = log().open(id, new MemoryDisk());
        assertThat(view.recovered()).isEqualTo(LogState.EMPTY);
        ModelledGroup group = new ModelledGroup(id);
        group.incarnation = view.incarnation();
        groups.add(group);
        views.put(id, view);
        changing = null;
    }

    /** Removes a group, and creates it again as the last one. */
    void replace(ModelledGroup group) throws IOException {
        changing = group.id;
        view(group).close();
        log().remove(group.id);
        groups.remove(group);
        create(group.id);
        assertThat(groups.get(groups.size() - 1).incarnation).isNotEqualTo(group.incarnation);
    }

    /** Writes batches of several groups with one sync in each step. After the first steps, half of the groups idle. */
    void write(int steps) throws IOException {
        for (int step = 0; step < steps; step++) {
            List<ModelledGroup> written = new ArrayList<>();
            int first = step < steps / 4 ? 0 : groups.size() / 2;
            for (int count = 1 + random.nextInt(3 + groups.size() / 8); count > 0; count--) {
                ModelledGroup group = groups.get(random.nextInt(first, groups.size()));
                group.write(view(group), group.randomBatch(random));
                written.add(group);
            }
            for (ModelledGroup group : written) {
                view(group).sync();
                group.synced();
            }
            if (random.nextInt(25) == 0) {
                replace(groups.get(random.nextInt(first, groups.size())));
            }
        }
    }

    /** Writes the checkpoints that an idle host writes. */
    void checkpoint() throws IOException {
        for (ModelledGroup group : groups) {
            view(group).writeCheckpoint(0);
        }
        for (ModelledGroup group : groups) {
            view(group).sync();
        }
    }

    /** Reclaims space as an idle host does, for at most this time. Returns whether the log has nothing more to do. */
    boolean reclaim(Duration limit) {
        long endNanos = nowNanos + limit.toNanos();
        long atNanos = log().reclaim(nowNanos);
        while (atNanos <= endNanos) {
            assertThat(atNanos).isGreaterThan(nowNanos);
            nowNanos = atNanos;
            atNanos = log().reclaim(nowNanos);
        }
        return atNanos == Long.MAX_VALUE;
    }

    void crash() {
        disk.setFaults(Faults.NONE);
        disk.crash(Survival.random(random));
    }

    List<String> segments() {
        return disk.list().stream().filter(name -> name.endsWith(".log")).toList();
    }

    /** Overwrites a part of a file with noise. */
    void damage(String file, int offset, int bytes) throws IOException {
        byte[] content = disk.contents(file);
        byte[] noise = new byte[Math.min(bytes, content.length - offset)];
        random.nextBytes(noise);
        System.arraycopy(noise, 0, content, offset, noise.length);
        disk.replace(file, content);
    }
}
