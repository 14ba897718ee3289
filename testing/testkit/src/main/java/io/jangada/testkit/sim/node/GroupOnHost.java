package io.jangada.testkit.sim.node;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.store.NodeDisk;
import io.jangada.testkit.sim.world.Counts;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a further group. Starts, closes and removes it, and reports its events to the checkers of the group.
 * Checks that the host reports the effects of these calls, also after a restart ({@code HostCatalog}).
 */
public final class GroupOnHost {
    /** The state that the node is to reach as soon as its host runs. */
    public enum Goal {
        RUNNING,
        CLOSED,
        REMOVED
    }

    /** The state of the group in the catalog of the host. */
    private enum Listing {
        ABSENT,
        /** A fault of the disk has interrupted a call. */
        UNKNOWN,
        LISTED
    }

    private final FurtherGroup group;
    private final GroupId id;
    /** The world of the group, with its own checkers. */
    private final SimWorld world;

    private final Counts hostStats;
    private final SimHost host;
    private final Membership initial;
    /** True if the host has deleted an earlier replica of the group. */
    private final boolean returned;

    private final long createdNanos;
    private final StatusWatch watch;
    private SimStateMachine stateMachine;
    private Goal goal = Goal.CLOSED;
    private Listing listing = Listing.ABSENT;
    private boolean wasListed;
    private boolean wasMember;
    private boolean wasVoter;
    private boolean hasState;

    /** The state machine whose failed restore has caused the latest restart. */
    private @Nullable SimStateMachine failedMachine;

    private long incarnation;
    /** The run of the host on which the node was started; null if the node was closed. */
    private @Nullable RecordedHost startedOn;

    /** The latest run of the host that has tried to start the node. */
    private @Nullable RecordedHost ranOn;

    /** @param initial the initial membership, or none if the node joins the group */
    GroupOnHost(FurtherGroup group, Counts hostStats, SimHost host, Membership initial, boolean returned) {
        this.group = group;
        this.id = group.id();
        this.world = group.world();
        this.hostStats = hostStats;
        this.host = host;
        this.initial = initial;
        this.returned = returned;
        this.createdNanos = world.scheduler().now();
        this.watch = new StatusWatch(host.id(), world);
        this.stateMachine = new SimStateMachine(host.id(), world);
    }

    public SimHost host() {
        return host;
    }

    GroupId groupId() {
        return id;
    }

    SimWorld world() {
        return world;
    }

    SimStateMachine stateMachine() {
        return stateMachine;
    }

    /** Returns null if the node does not run, or its host is paused. */
    public @Nullable RaftNode<?> node() {
        RecordedHost running = host.running();
        return running == null || running != startedOn ? null : running.node(id).orElse(null);
    }

    /** Returns whether the node considers itself the leader. */
    boolean leads() {
        return ledTerm() > 0;
    }

    /** Returns the term in which the node considers itself the leader; 0 if it does not. */
    long ledTerm() {
        RaftStatus last = watch.last();
        return last != null && last.leads() ? last.term() : 0;
    }

    /** Returns whether the host has had this replica, and has deleted it. */
    public boolean isDeleted() {
        return wasListed && listing == Listing.ABSENT;
    }

    /** Returns whether this replica is to be deleted, or has been. */
    public boolean isDoomed() {
        return goal == Goal.REMOVED;
    }

    /** Returns whether a membership means this replica, and not another one on the same host. */
    public boolean isMemberOf(Membership membership) {
        long known = membership.infoOf(host.id()).incarnation();
        return membership.isMember(host.id()) && (known == 0 ? !returned : known == incarnation);
    }

    /** Returns whether the host may have data of this replica. */
    boolean hasData() {
        return listing != Listing.ABSENT;
    }

    public void propose() {
        group.clients().propose(this);
    }

    void takeSnapshot() {
        RaftNode<?> node = node();
        if (node != null) {
            CompletableFuture<?> _ = node.takeSnapshot();
        }
    }

    /** Sets the goal, unless the node is to be removed. */
    public void setGoal(Goal next) {
        goal = goal == Goal.REMOVED ? goal : next;
    }

    /** Makes the calls that reach the goal, if the host runs and the node is not paused within a turn. */
    public void update() {
        try {
            updateOrFail();
        } catch (IOException | RuntimeException e) {
            if (!host.restartsAfter(e)) {
                fail("Recovery", "cannot become " + goal + ": " + e);
            }
        }
    }

    /** Makes the same calls while the power fails. */
    public void updateInPowerFailure(long diskOperations) {
        host.folders().failAfter(diskOperations);
        try {
            updateOrFail();
        } catch (IOException | UncheckedIOException e) {
            hostStats.deed(Deed.HOST_CALL_INTERRUPTED);
            trace("call interrupted");
        }
    }

    private void updateOrFail() throws IOException {
        RecordedHost running = host.running();
        if (running == null || host.isWiped() || host.isInTurn(id) || host.replicaOf(id) != this) {
            return;
        }
        boolean listed = checkReports(running);
        if (failedMachine == stateMachine && startedOn == running) {
            running.node(id).orElseThrow().close();
            stopped();
        }
        if (goal == Goal.RUNNING && startedOn != running) {
            require(!listed || ranOn == running || delaysHost(), "has not run since the restart, but counts as ready");
            ranOn = running;
            trace("starts");
            listing = listed ? Listing.LISTED : Listing.UNKNOWN;
            start(running, listed);
            listing = Listing.LISTED;
            startedOn = running;
        } else if (goal == Goal.CLOSED && startedOn == running) {
            trace("closes");
            running.node(id).orElseThrow().close();
            stopped();
        } else if (goal == Goal.REMOVED && listed) {
            trace("is removed");
            listing = Listing.UNKNOWN;
            require(running.remove(id), "has data, but remove returns false");
            listing = Listing.ABSENT;
            stopped();
            hostStats.deed(Deed.FURTHER_GROUP_REMOVED);
        }
        if (!checkReports(running) && wasListed) {
            checkRemoved(running);
        }
    }

    private void start(RecordedHost running, boolean listed) throws IOException {
        SimStateMachine machine = newStateMachine();
        // Each second group gets it from the factory of the host.
        Jangada<?> builder = id.value() % 2 == 0 ? running.group(id) : running.group(id, machine);
        configure(builder);
        // As documented, a group that the host lists restarts without settings for its members.
        RaftNode<?> _ = (listed ? builder : builder.membership(initial)).start();
    }

    private SimStateMachine newStateMachine() {
        stateMachine = stateMachine.restarted();
        if (world.plan().has(Fault.SLOW_APPLY)
                && world.scheduler().now() < world.plan().chaosNanos()
                && world.chance().chance(0.3)) {
            stateMachine.failRestores();
        }
        return stateMachine;
    }

    private void configure(Jangada<?> builder) {
        Operations operations = world.plan().operations();
        builder.requestTimeout(Duration.ofNanos(4 * world.plan().timing().electionTimeoutMaxNanos()))
                .snapshots(new SnapshotPolicy(operations.snapshotEntries(), Long.MAX_VALUE))
                .snapshotLimits(operations.snapshots());
    }

    /** Starts the stored groups of a host with one call, unless one of them is to stay closed. */
    public static void startAll(SimHost host, boolean withSettings) {
        RecordedHost running = host.running();
        if (running == null) {
            return;
        }
        Function<GroupId, GroupOnHost> replicas = group -> requireNonNull(host.replicaOf(group));
        List<GroupOnHost> stopped = running.groups().stream()
                .map(replicas)
                .filter(replica -> replica.startedOn != running)
                .toList();
        if (stopped.isEmpty() || stopped.stream().anyMatch(replica -> replica.goal != Goal.RUNNING)) {
            return;
        }
        Function<GroupId, SimStateMachine> machines = replicas.andThen(GroupOnHost::newStateMachine);
        try {
            Map<GroupId, RaftNode<Long>> started = withSettings
                    ? running.startGroups(
                            machines, (group, builder) -> replicas.apply(group).configure(builder))
                    : running.startGroups(machines);
            for (GroupOnHost replica : stopped) {
                replica.trace("starts with all groups");
                replica.require(started.containsKey(replica.id), "is missing in the result of startGroups");
                replica.startedOn = running;
                replica.ranOn = running;
            }
        } catch (IOException e) {
            if (!host.restartsAfter(e)) {
                stopped.get(0).fail("Recovery", "does not start with all groups: " + e);
            }
        }
    }

    /** Returns whether the host is not ready because of this group. */
    boolean delaysHost() {
        return requireNonNull(host.running()).unreadyGroups().contains(id);
    }

    /** Returns whether the host lists the group. */
    private boolean checkReports(RecordedHost running) {
        boolean listed = running.groups().contains(id);
        require(listing != (listed ? Listing.ABSENT : Listing.LISTED), "must be " + listing + " in groups()");
        require(running.node(id).isPresent() == (startedOn == running), "has the wrong result of node()");
        listing = listed ? Listing.LISTED : Listing.ABSENT;
        wasListed |= listed;
        return listed;
    }

    private void checkRemoved(RecordedHost running) throws IOException {
        require(!host.folders().names().contains(id), "was removed, but has a folder");
        require(!running.remove(id), "was removed twice");
        require(running.hasRemoved(id), "was removed, but the host does not report that");
        if (!initial.isNone()) {
            try {
                start(running, false);
                fail("HostCatalog", "was removed, but founds the group again");
            } catch (IllegalStateException expected) {
                // Without its votes and entries, the node may only join.
            }
        }
    }

    /** Reports the stores of the starting node to the checkers, and returns stores that report their changes. */
    LocalNode.Ports observe(NodeConfig config, LocalNode.Ports ports, Clock clock, Pause pause) throws IOException {
        incarnation = config.raft().options().incarnation();
        SimNodeStart.Stores stores =
                SimNodeStart.observe(host.id(), world, ports.storage(), ports.snapshots(), pause, onlyCheckpoint -> {
                    if (!onlyCheckpoint) {
                        host.writesSynced();
                    }
                });
        return new LocalNode.Ports(stores.log(), stores.snapshots(), ports.transport(), clock);
    }

    /** Records the status of the node after a turn of its loop. */
    void loopTurned(NodeStatus status) {
        Membership membership = status.raft().currentMembership();
        if (returned && !wasMember && isMemberOf(membership)) {
            wasMember = true;
            world.checks().joinedAgain(host.id());
        }
        if (returned && !wasVoter && isMemberOf(membership) && membership.isVoter(host.id())) {
            wasVoter = true;
            hostStats.host(HostEvent.REPLICA_RETURNED, 1);
        }
        hasState |= status.appliedIndex() > 0;
        if (watch.observe(status)) {
            host.reportCriticalMoment();
            checkAddresses();
            group.checkNewVoters(membership);
        }
    }

    /** The transport tries all addresses that it gets, so that of one group must not hide that of another. */
    private void checkAddresses() {
        for (GroupOnHost replica : host.replicas()) {
            RaftNode<?> node = replica.node();
            if (node == null || replica.watch.last() == null || (replica != this && host.isInTurn(replica.id))) {
                continue;
            }
            // If several turns end together, the watch of another replica lacks its last turn.
            node.status().raft().currentMembership().info().forEach((peer, member) -> {
                if (host.addresses().values().stream()
                        .noneMatch(given -> given.infoOf(peer).address().equals(member.address()))) {
                    replica.fail("HostAddresses", "cannot reach host " + peer + " at " + member.address());
                }
            });
        }
    }

    /** Returns whether this replica has joined, and its state machine has not got any state yet. */
    boolean awaitsState() {
        return initial.isNone() && !hasState;
    }

    /** Reports a node that has stopped itself, unless a fault of the disk explains that. */
    void failed(NodeStatus status) {
        if (NodeDisk.mentions(status.failure(), SimStateMachine.FAILED_RESTORE)) {
            restartLater();
        } else if (!host.restartsAfterStop(status.failure())) {
            fail("NoFailure", "has failed: " + status.failure());
        }
    }

    private void restartLater() {
        if (failedMachine != stateMachine) {
            failedMachine = stateMachine;
            hostStats.host(HostEvent.RESTORE_FAILED, 1);
            watch.stopped();
            world.scheduler()
                    .after(
                            world.chance().exponential(3 * world.plan().timing().electionTimeoutMaxNanos()),
                            this::update);
        }
    }

    /** Records that the node has stopped. */
    void stopped() {
        startedOn = null;
        watch.stopped();
    }

    void sent(Message message) {
        world.checks().sent(message);
        world.reads().sent(message);
        hasState |= message instanceof HeartbeatResponse response && response.appliedIndex() != 0;
        NodeId self = host.id();
        RaftStatus last = watch.last();
        // Members of further groups have equal priorities, and no client transfers their leadership.
        if (message instanceof TimeoutNow
                && goal == Goal.RUNNING
                && last != null
                && last.currentMembership().voters().contains(self)) {
            hostStats.host(host.isDraining() ? HostEvent.LEADER_DRAINED : HostEvent.LEADER_SPREAD, 1);
        }
    }

    void received(Message message) {
        world.checks().received(message);
        hostStats.host(HostEvent.MOVE_REPORTED, ExtensionCodec.decode(message) instanceof MovedNotice ? 1 : 0);
    }

    /** Counts a stray copy of a message that was sent at this time. */
    void receivedStray(long sentNanos) {
        hostStats.host(HostEvent.STRAY_RECEIVED, 1);
        hostStats.host(HostEvent.STRAY_AFTER_RETURN, returned && sentNanos < createdNanos ? 1 : 0);
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            fail("HostCatalog", problem);
        }
    }

    private void fail(String promise, String problem) {
        world.checks().report(new SafetyViolation(promise, "the replica on host " + host.id() + " " + problem));
    }

    private void trace(String event) {
        world.trace().on(host.id(), id.value(), () -> event);
    }
}
