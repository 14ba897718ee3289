package io.jangada.coordination.simulation;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.Observation;
import io.jangada.api.StateComparison;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.session.SessionReply;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Three real nodes on simulated disks, and the network between them. */
final class VirtualGroup {
    static final int SIZE = 3;
    static final long MILLI = 1_000_000;

    final Scheduler time = new Scheduler();
    final SimRandom chance;
    final VirtualNetwork network;

    Duration newGroupWait = Duration.ZERO;
    private long lastOwner;
    private final Map<Integer, VirtualNode> nodes = new HashMap<>();
    private final Map<Integer, SimDisk> disks = new HashMap<>();
    private final Map<Integer, Member> members = new TreeMap<>();

    VirtualGroup(long seed) {
        this.chance = new SimRandom(seed);
        this.network = new VirtualNetwork(time, chance, MILLI);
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
                        member.process.isAlive() && member.local.status().raft().leads())
                .max(Comparator.comparingLong(
                        member -> member.local.status().raft().term()));
    }

    /** Starts a member. If it has run before, its disk loses all that was not synced. */
    Member start(int number, VirtualProcess process) {
        Member member = new Member(number, process, nodes.computeIfAbsent(number, this::newNode));
        members.put(number, member);
        return member;
    }

    /** Kills all members and erases their disks. */
    void lose() {
        members.values().forEach(member -> member.process.kill());
        nodes.clear();
    }

    private VirtualNode newNode(int number) {
        SimDisk disk = new SimDisk("disk");
        disks.put(number, disk);
        return new VirtualNode(network, disk);
    }

    /** Kills all members, and gives them new disks with this backup. */
    void startFrom(byte[] backup) {
        lose();
        Membership first = Membership.ofVoters(voters());
        Membership identified =
                new Membership(first.voters(), List.of(), List.of(), first.promotions(), first.info(), chance.next());
        for (int number = 1; number <= SIZE; number++) {
            nodes.put(number, newNode(number));
            LogIdentity owner = new LogIdentity(new ClusterId(1), NodeId.of(number));
            try (SegmentedLog log = SegmentedLog.open(requireNonNull(disks.get(number)), owner, logOptions());
                    SnapshotFiles files = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
                PortableSnapshot source = PortableSnapshot.open(new ByteArrayInputStream(backup));
                source.storeIn(files, source.meta().index(), source.meta().term(), new MembershipAt(0, identified));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Kills all members, and makes one of them the whole group. */
    void keepOnly(int survivor) {
        nodes.values().forEach(VirtualNode::kill);
        SimDisk disk = requireNonNull(disks.get(survivor));
        try {
            ForcedMembership.Survivor log = ForcedMembership.describe(disk);
            Membership before = requireNonNull(log.membership()).membership();
            Membership alone = ForcedMembership.only(before, List.of(NodeId.of(survivor)));
            ForcedMembership.append(disk, logOptions(), alone, log.nextTerm());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets remote clients reach only this member, as a real one prefers the address that answers. */
    void routeAllTo(int number) {
        Member only = member(number);
        members.replaceAll((other, member) -> only);
    }

    private LogOptions logOptions() {
        return new LogOptions(64 << 10, 4 << 10, 0, chance::next, Runnable::run, 0);
    }

    private static Map<NodeId, MemberInfo> voters() {
        Map<NodeId, MemberInfo> voters = new TreeMap<>();
        for (int id = 1; id <= SIZE; id++) {
            voters.put(NodeId.of(id), MemberInfo.at("member" + id + ":1"));
        }
        return voters;
    }

    /** One run of a node. */
    final class Member {
        final int number;
        final VirtualProcess process;
        final LocalNode<SessionReply<GroupAnswer>> local;
        final HeldQueries node;
        final CoordinationState state = new CoordinationState();
        final SnapshotFiles snapshots;

        private Member(int number, VirtualProcess process, VirtualNode machine) {
            this.number = number;
            this.process = process;
            NodeConfig config = new NodeConfig(
                    RaftConfig.of(NodeId.of(number), Membership.ofVoters(voters())),
                    GroupId.FIRST,
                    Duration.ofSeconds(5),
                    1_024,
                    5_000,
                    new SnapshotPolicy(150, Long.MAX_VALUE));
            local = machine.start(process, config, state.inSessions());
            snapshots = machine.snapshots();
            node = new HeldQueries(local, state, process, new NewGroupWait(newGroupWait, false));
            // An event, because the node would only log the exception of an observer.
            Observation _ = local.observe(
                    StateComparison.class,
                    alarm -> time.after(0, () -> {
                        throw new AssertionError(alarm);
                    }));
        }
    }
}
