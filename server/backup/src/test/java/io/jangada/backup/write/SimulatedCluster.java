package io.jangada.backup.write;

import io.jangada.api.StateSnapshot;
import io.jangada.backup.format.ParentLink;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machines of one simulated cluster. */
final class SimulatedCluster {
    final ArchiveSimulation world;
    final long id;
    final List<Host> hosts = new ArrayList<>();
    boolean isDrill;
    long firstFullMillis = Long.MAX_VALUE;

    /** The durable state of a store. The node applies later entries again after a restart. */
    record Flushed(long index, long term, Bytes state) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(state.array());
        }

        @Override
        public void close() {}

        static Flushed of(KeyValueStore store) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            store.flush();
            try (BackupState state = store.backup()) {
                state.writeTo(bytes);
            }
            return new Flushed(store.lastApplied(), store.lastAppliedTerm(), Bytes.wrap(bytes.toByteArray()));
        }
    }

    /** A machine, with all that outlasts its process. */
    final class Host {
        final int number = hosts.size() + 1;
        SimDisk log = new SimDisk("log");
        SimDisk buffer = new SimDisk("buffer");

        @Nullable
        Flushed flushed;

        @Nullable
        SimulatedMember process;

        SimulatedBucket.Service service = SimulatedBucket.Service.NORMAL;
        long clockOffsetMillis;
        boolean clockWasBehind;
        boolean isolated;
        boolean forgetsKey;

        void start() throws IOException {
            if (process == null && hosts.contains(this)) {
                world.trace("member " + number + " starts");
                world.checks.startsHideJumps |= clockWasBehind;
                process = new SimulatedMember(SimulatedCluster.this, this);
                running().forEach(one -> running().forEach(one::connect));
            }
        }

        void kill() {
            if (process != null) {
                world.trace("member " + number + " ends");
                process.alive = false;
                process = null;
                log.kill();
                buffer.kill();
            }
        }
    }

    SimulatedCluster(ArchiveSimulation world, long id, int size) {
        this.world = world;
        this.id = id;
        while (hosts.size() < size) {
            hosts.add(new Host());
        }
    }

    Membership founders() {
        Map<NodeId, MemberInfo> voters = new TreeMap<>();
        hosts.forEach(host -> voters.put(NodeId.of(host.number), MemberInfo.at("member" + host.number + ":1")));
        return Membership.ofVoters(voters);
    }

    List<SimulatedMember> running() {
        return hosts.stream().flatMap(host -> Stream.ofNullable(host.process)).toList();
    }

    Optional<SimulatedMember> leader() {
        return running().stream()
                .filter(member -> member.node.status().raft().leads())
                .findFirst();
    }

    void start() throws IOException {
        for (Host host : hosts) {
            host.start();
        }
    }

    void destroy() {
        hosts.forEach(Host::kill);
        hosts.clear();
    }

    /** Returns stopped machines with images of the current disks. */
    SimulatedCluster image() {
        SimulatedCluster image = new SimulatedCluster(world, id, hosts.size());
        for (Host host : hosts) {
            Host copy = image.hosts.get(host.number - 1);
            copy.log = host.log.copy();
            copy.buffer = host.buffer.copy();
            copy.flushed = host.flushed;
            copy.clockWasBehind = host.clockWasBehind;
        }
        return image;
    }

    /** Gives all machines a restored state. */
    void restore(Flushed state, ParentLink parent) throws IOException {
        for (Host host : hosts) {
            try (SegmentedLog log = SimulatedMember.openLog(this, host);
                    SnapshotFiles files = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
                files.take(state.index(), state.term(), new MembershipAt(0, founders()), state);
                log.write(new WriteBatch(
                        1,
                        new HardState(state.term(), NodeId.NONE),
                        new LogBase(state.index(), state.term(), true),
                        WriteBatch.KEEP_ALL,
                        List.of()));
                log.sync();
                ArchiveMemory.writeParent(host.buffer, parent);
            }
        }
    }
}
