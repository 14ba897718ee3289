package io.jangada.testkit.sim.node;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.store.SharedLogTables;
import io.jangada.testkit.sim.store.SimFolders;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The groups in the shared log of a host that have no node: a crowd that raises its terms, and one group whose folder
 * has the log of a single node, which the shared log converts.
 */
final class PassiveGroups {
    static final ClusterId CLUSTER = new ClusterId(0x51);

    /** More than the groups that each table of a shared log lists. */
    private static final int CROWD = 70;

    private static final long FIRST_OF_CROWD = 1_000;
    private static final GroupId CONVERTED = new GroupId(999);

    private final SimWorld world;
    private final SimHost host;
    private final SimRandom chance;

    /** The durable term of each group of the crowd. A failed sync can have stored later ones. */
    private final Map<GroupId, Long> terms = new LinkedHashMap<>();

    private final Map<GroupId, SharedLogView> views = new LinkedHashMap<>();
    private long lastTerm;

    /** The entries in the folder for the conversion; empty if there is none. */
    private final List<Entry> entries = new ArrayList<>();

    PassiveGroups(SimWorld world, SimHost host) {
        this.world = world;
        this.host = host;
        this.chance = world.chance().fork("passive groups " + host.id());
    }

    /** Returns whether the log has so many groups that most of its tables list only a part of them. */
    boolean isCrowded() {
        return !terms.isEmpty();
    }

    /** Checks the groups after a start of the host. Sometimes adds them to a new log. */
    void started(SharedLog log) throws IOException {
        boolean decays = !world.plan().decay().kinds().isEmpty();
        views.clear();
        if (log.groups().isEmpty()) {
            terms.clear();
            entries.clear();
            if (chance.chance(decays ? 0.1 : 0.015)) {
                world.stats().host(HostEvent.CROWDED_LOG, 1);
                LongStream.range(0, CROWD).forEach(number -> terms.put(new GroupId(FIRST_OF_CROWD + number), 0L));
            } else if (!decays && chance.chance(0.3)) {
                writeOldFolder();
            }
        } else if (!entries.isEmpty() && chance.chance(0.4)) {
            convert(log);
            world.stats().host(HostEvent.FOLDER_CONVERTED, 1);
        }
        views.putAll(openCrowd(log));
    }

    private Map<GroupId, SharedLogView> openCrowd(SharedLog log) throws IOException {
        Map<GroupId, SharedLogView> opened = new LinkedHashMap<>();
        List<GroupId> known = log.groups();
        for (Map.Entry<GroupId, Long> group : terms.entrySet()) {
            SharedLogView view = log.open(group.getKey(), new MemoryDisk());
            opened.put(group.getKey(), view);
            long term = view.recovered().hardState().term();
            require(
                    term >= group.getValue() && (known.isEmpty() || known.contains(group.getKey())),
                    "has lost group " + group.getKey() + " or its term " + group.getValue());
        }
        return opened;
    }

    /** Raises the terms of some groups of the crowd, or of all, with one sync. */
    void write() throws IOException {
        double share = chance.pick(List.of(0.02, 0.02, 0.3, 1.0));
        List<GroupId> written =
                views.keySet().stream().filter(group -> chance.chance(share)).toList();
        HardState state = new HardState(++lastTerm, NodeId.NONE);
        for (GroupId group : written) {
            requireNonNull(views.get(group)).write(new WriteBatch(lastTerm, state, WriteBatch.KEEP_ALL, List.of()));
        }
        for (GroupId group : written) {
            requireNonNull(views.get(group)).sync();
            terms.put(group, lastTerm);
        }
    }

    /**
     * Opens a copy of the log that has lost everything between two tables, which random damage rarely does. Recovery
     * must refuse it, or have all terms.
     */
    void checkTables() throws IOException {
        SimDisk copy = host.folders().open(SimFolders.SHARED_LOG).copy();
        if (isCrowded() && SharedLogTables.eraseBeforeLatest(copy)) {
            LogOptions options = LogOptions.DEFAULT.withSegmentBytes(32 << 10).deterministic(1);
            try (SharedLog log = SharedLog.open(copy, new LogIdentity(CLUSTER, host.id()), options)) {
                openCrowd(log);
            } catch (CorruptLogException expected) {
                // No table shows what the groups have lost.
            }
        }
    }

    private void writeOldFolder() throws IOException {
        for (long left = chance.between(1, 40); left > 0; left--) {
            entries.add(Entry.command(entries.size() + 1L, 1, new byte[chance.below(3_000)]));
        }
        LogOptions options = LogOptions.DEFAULT.withSegmentBytes(32 << 10).deterministic(chance.next());
        try (SegmentedLog old =
                SegmentedLog.open(host.folders().open(CONVERTED), new LogIdentity(CLUSTER, host.id()), options)) {
            old.write(new WriteBatch(1, new HardState(1, host.id()), WriteBatch.KEEP_ALL, entries));
            old.sync();
        }
    }

    /** Begins the conversion. The power must fail next. */
    void convertInPowerFailure(SharedLog log) {
        if (!entries.isEmpty() && chance.chance(0.5)) {
            host.folders().failAfter(chance.below(25));
            try {
                convert(log);
            } catch (IOException | UncheckedIOException e) {
                world.stats().host(HostEvent.CONVERSION_INTERRUPTED, 1);
            }
        }
    }

    private void convert(SharedLog log) throws IOException {
        try (SharedLogView view = log.open(CONVERTED, host.folders().open(CONVERTED))) {
            require(
                    view.recovered().hardState().equals(new HardState(1, host.id()))
                            && view.read(1, entries.size(), Integer.MAX_VALUE).equals(entries),
                    "has converted a log into " + view.recovered());
        }
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            world.checks().report(new SafetyViolation("DurableStream", "the log of host " + host.id() + " " + problem));
        }
    }
}
