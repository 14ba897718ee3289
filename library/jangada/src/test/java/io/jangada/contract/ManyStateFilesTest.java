package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The work for a snapshot grows in proportion to its files. */
@Timeout(120)
class ManyStateFilesTest {
    private static final MembershipAt MEMBERS = new MembershipAt(1, Membership.ofVoters(NodeId.of(1)));
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final LogOptions OPTIONS = LogOptions.DEFAULT.withSegmentBytes(16 << 10);

    /** The names that the disks have listed, and those that the callers have read from the listings. */
    private final AtomicLong names = new AtomicLong();

    private final AtomicLong buffers = new AtomicLong();

    private record State(List<StateFile> files) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) {}

        @Override
        public void close() {}
    }

    private final class CountingDisk extends ForwardingDisk {
        CountingDisk() {
            super(new MemoryDisk());
        }

        @Override
        public List<String> list() throws IOException {
            List<String> all = super.list();
            names.addAndGet(all.size());
            return new AbstractList<>() {
                @Override
                public String get(int index) {
                    names.incrementAndGet();
                    return all.get(index);
                }

                @Override
                public int size() {
                    return all.size();
                }
            };
        }

        @Override
        public ByteBuffer allocate(int bytes) {
            buffers.incrementAndGet();
            return super.allocate(bytes);
        }
    }

    @Test
    void fourTimesTheFilesNeedAboutFourTimesTheWorkInEachStep() throws IOException {
        Map<String, Long> few = workFor(100);
        buffers.set(0);
        Map<String, Long> many = workFor(400);
        SoftAssertions.assertSoftly(all -> {
            many.forEach(
                    (step, work) -> all.assertThat(work).as(step).isLessThanOrEqualTo(5 * few.getOrDefault(step, 0L)));
            all.assertThat(buffers.get()).as("buffers outside the heap").isLessThan(100);
        });
    }

    private Map<String, Long> workFor(int count) throws IOException {
        Map<String, Long> work = new LinkedHashMap<>();
        Disk own = new CountingDisk();
        try (SegmentedLog log = SegmentedLog.open(own, OWNER, OPTIONS);
                SnapshotFiles leader = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                SegmentedLog otherLog = SegmentedLog.open(new CountingDisk(), OWNER, OPTIONS);
                SnapshotFiles follower = SnapshotFiles.open(otherLog, SnapshotOptions.DEFAULT)) {
            names.set(0);
            SnapshotMeta first = leader.take(1, 1, MEMBERS, new State(files(count, "a")));
            work.put("the first snapshot", names.getAndSet(0));
            send(leader, first, follower);
            work.put("the transfer of new files", names.getAndSet(0));
            SnapshotMeta second = leader.take(2, 1, MEMBERS, new State(files(count, "a")));
            work.put("a snapshot of the same files", names.getAndSet(0));
            send(leader, second, follower);
            work.put("the transfer of known files", names.getAndSet(0));
            for (int index = 3; index <= 5; index++) {
                leader.take(index, 1, MEMBERS, new State(files(count, "" + index)));
            }
            work.put("snapshots that replace all files", names.getAndSet(0));
            List<StateFile> invalid = new ArrayList<>();
            files(count, "b").forEach(file -> invalid.add(file.withoutDigest()));
            invalid.add(StateFile.of("no name", new byte[1]));
            int before = own.list().size();
            assertThatThrownBy(() -> leader.take(6, 1, MEMBERS, new State(invalid)))
                    .hasMessageContaining("no name");
            assertThat(own.list()).hasSizeLessThanOrEqualTo(before + 1);
            work.put("a failed snapshot", names.getAndSet(0));
        }
        try (SegmentedLog log = SegmentedLog.open(own, OWNER, OPTIONS);
                SnapshotFiles restarted = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
            work.put("a restart", names.getAndSet(0));
            assertThat(namesIn(restarted, restarted.newest().orElseThrow())).hasSize(count);
            work.put("a restore", names.getAndSet(0));
        }
        return work;
    }

    @Test
    void filesThatAreRenamedOrEqualAreStoredAndSent(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "text");
        Disk own = RealDisk.open(folder.resolve("node"));
        try (SegmentedLog log = SegmentedLog.open(own, OWNER, OPTIONS);
                SnapshotFiles leader = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                SegmentedLog otherLog = SegmentedLog.open(new MemoryDisk(), OWNER, OPTIONS);
                SnapshotFiles follower = SnapshotFiles.open(otherLog, SnapshotOptions.DEFAULT)) {
            leader.take(1, 1, MEMBERS, new State(List.of(StateFile.at(file))));
            List<StateFile> files = List.of(
                    StateFile.at(Files.move(file, folder.resolve("b"))),
                    StateFile.of("c", "text".getBytes(UTF_8)),
                    StateFile.of("d", new byte[0]),
                    StateFile.of("e", new byte[0]),
                    StateFile.at(Files.writeString(folder.resolve("f"), "other")));
            SnapshotMeta taken = leader.take(2, 1, MEMBERS, new State(files));
            assertThat(namesIn(follower, send(leader, taken, follower))).containsExactly("b", "c", "d", "e", "f");
            assertThat(own.list()).doesNotContain("part.tmp");
        }
    }

    private static List<StateFile> files(int count, String text) {
        List<StateFile> files = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            files.add(StateFile.of("file-" + number, (text + number).getBytes(UTF_8)));
        }
        return files;
    }

    /** An export and an import make the same calls as the transfer from a leader to a follower. */
    private static SnapshotMeta send(SnapshotStore from, SnapshotMeta snapshot, SnapshotStore to) throws IOException {
        try (InputStream in = PortableSnapshot.export(from, snapshot)) {
            return PortableSnapshot.open(in).storeIn(to, snapshot.index(), snapshot.term(), MEMBERS);
        }
    }

    private static List<String> namesIn(SnapshotStore store, SnapshotMeta snapshot) throws IOException {
        try (SnapshotStore.HeldFiles held = store.openFiles(snapshot)) {
            return held.files().stream().map(StateFile::name).toList();
        }
    }
}
