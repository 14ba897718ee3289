package io.jangada.coordination.simulation;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.Observation;
import io.jangada.api.StateComparison;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.session.SessionReply;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Three real nodes on simulated disks, and the network between them. */
final class VirtualGroup {
    static final int SIZE = 3;
    static final long MILLI = 1_000_000;

    final Scheduler time = new Scheduler();
    final SimRandom chance;

    /** The numbers of the members and clients that reach no other. */
    final Set<Integer> isolated = new HashSet<>();

    /** The numbers of those whose messages are lost, while they still receive some. */
    final Set<Integer> mute = new HashSet<>();

    /** The delay of all messages to a member or client. */
    final Map<Integer, Long> delays = new HashMap<>();

    double loss;
    Duration newGroupWait = Duration.ZERO;
    private long lastOwner;
    private final Map<Integer, SimDisk> disks = new HashMap<>();
    private final Map<Integer, Member> members = new TreeMap<>();

    VirtualGroup(long seed) {
        this.chance = new SimRandom(seed);
    }

    long nextOwner() {
        return ++lastOwner;
    }

    Member member(int number) {
        return requireNonNull(members.get(number));
    }

    Optional<Member> leader() {
        return members.values().stream()
                .filter(member ->
                        member.process.alive && member.local.status().raft().leads())
                .max(Comparator.comparingLong(
                        member -> member.local.status().raft().term()));
    }

    /** Starts a member. If it has run before, its disk loses all that was not synced. */
    Member start(int number, VirtualProcess process) {
        SimDisk disk = disks.computeIfAbsent(number, key -> new SimDisk("member " + key));
        disk.crash(Survival.NOTHING);
        Member member = new Member(number, process, disk);
        members.put(number, member);
        connect(number);
        return member;
    }

    /** Kills all members and erases their disks. */
    void lose() {
        members.values().forEach(member -> member.process.alive = false);
        disks.clear();
    }

    void connect(int number) {
        Member member = member(number);
        for (Member other : members.values()) {
            if (other.number != number && other.process.alive && member.process.alive) {
                member.connected(other);
                other.connected(member);
            }
        }
    }

    /** Runs a task in another process after the delay of a message, unless the message is lost. */
    void send(int from, int to, VirtualProcess receiver, Runnable task) {
        if (!isolated.contains(from) && !isolated.contains(to) && !mute.contains(from) && !chance.chance(loss)) {
            long mean = loss > 0 && chance.chance(0.02) ? 300 * MILLI : MILLI;
            time.after(delays.getOrDefault(to, 1L) + chance.exponential(mean), () -> receiver.run(task));
        }
    }

    /** One run of a node. */
    final class Member implements Transport {
        final int number;
        final VirtualProcess process;
        final LocalNode<SessionReply<GroupAnswer>> local;
        final HeldQueries node;
        final CoordinationState state = new CoordinationState();
        final SnapshotFiles snapshots;
        private final long incarnation;
        private @Nullable MessageReceiver receiver;

        private Member(int number, VirtualProcess process, SimDisk disk) {
            this.number = number;
            this.process = process;
            Map<NodeId, MemberInfo> voters = new TreeMap<>();
            for (int id = 1; id <= SIZE; id++) {
                voters.put(NodeId.of(id), MemberInfo.at("member" + id + ":1"));
            }
            NodeConfig config = new NodeConfig(
                    RaftConfig.of(NodeId.of(number), Membership.ofVoters(voters)),
                    GroupId.FIRST,
                    Duration.ofSeconds(5),
                    1_024,
                    5_000,
                    new SnapshotPolicy(150, Long.MAX_VALUE));
            try {
                LogOptions options =
                        LogOptions.DEFAULT.withSegmentBytes(128 << 10).withWriteBufferBytes(16 << 10);
                SegmentedLog log = SegmentedLog.open(
                        disk, new LogIdentity(new ClusterId(1), NodeId.of(number)), options.deterministic(number));
                incarnation = log.incarnation();
                snapshots = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                LocalNode.Ports ports = new LocalNode.Ports(log, snapshots, this, process);
                local = LocalNode.assemble(config, ports, state.inSessions(), chance.next());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            node = new HeldQueries(local, state, process, new NewGroupWait(newGroupWait, false));
            // An event, because the node would only log the exception of an observer.
            Observation unused = local.observe(
                    StateComparison.class,
                    alarm -> time.after(0, () -> {
                        throw new AssertionError(alarm);
                    }));
            local.workers().forEach(worker -> new Turns(worker, process).start());
        }

        private void connected(Member peer) {
            requireNonNull(receiver)
                    .peerConnected(NodeId.of(peer.number), peer.incarnation, EnumSet.allOf(PeerFeature.class));
        }

        @Override
        public void register(GroupId group, MessageReceiver value) {
            receiver = value;
        }

        @Override
        public void send(GroupId group, Message message) {
            Member peer = members.get((int) message.to().value());
            if (peer != null) {
                VirtualGroup.this.send(number, peer.number, peer.process, () -> requireNonNull(peer.receiver)
                        .receive(message));
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }

    /** Runs a worker of a node soon after it has work, and at its deadlines. */
    private final class Turns {
        private final Worker worker;
        private final VirtualProcess process;
        private long plannedNanos = Long.MAX_VALUE;

        Turns(Worker worker, VirtualProcess process) {
            this.worker = worker;
            this.process = process;
        }

        void start() {
            long mean = worker.roleName().equals("journal") ? MILLI : 20_000;
            worker.onWork(() -> plan(process.nanoTime() + 1 + chance.exponential(mean)));
            plan(process.nanoTime() + 1);
        }

        private void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                process.after(atNanos - process.nanoTime(), () -> {
                    if (plannedNanos == atNanos) {
                        plannedNanos = Long.MAX_VALUE;
                        plan(Math.max(process.nanoTime() + 1_000, worker.runOnce(process.nanoTime())));
                    }
                });
            }
        }
    }
}
