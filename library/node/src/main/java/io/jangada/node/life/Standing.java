package io.jangada.node.life;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StorageSpace;
import io.jangada.core.RaftStatus;
import io.jangada.core.membership.Epochs;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.Applier;
import io.jangada.node.bootstrap.InstanceLife;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceState;
import io.jangada.node.bootstrap.InstanceState.May;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.folder.FolderMarks.Mark;
import io.jangada.node.observe.DiskHealth;
import io.jangada.node.observe.PublishedStatus;
import io.jangada.node.request.Failure;
import io.jangada.node.request.RequestErrors;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a node in its life cycle, the permissions of that state, its failure, and the status that shows them.
 * Only for the thread of the loop, except for the methods that are marked as thread-safe.
 */
public final class Standing {

    private static final Logger LOG = LoggerFactory.getLogger(InstanceDriver.class);
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Raft raft;
    private final @Nullable InstanceSetup setup;
    private final InstanceLife life;
    private final FolderMarks marks;
    private final Connections connections;
    private final Applier<?> applier;
    private final DiskHealth disk;
    private final PublishedStatus status;
    private volatile @Nullable Failure failure;
    private volatile @Nullable String rejection;
    private volatile boolean ready;
    private @Nullable String published;
    private long loggedAtNanos;

    /** True if a node on a host waits for its first members, and has not logged that yet. */
    private boolean hasUnloggedWait;

    /** @param own null for a node that asks no other instance */
    public Standing(
            Raft raft,
            @Nullable OwnReport own,
            FolderMarks marks,
            Connections connections,
            Applier<?> applier,
            Executor callbacks,
            long nowNanos) {
        this.raft = raft;
        this.setup = own == null ? null : own.setup();
        this.life = new InstanceLife(own == null ? null : own.current(), isHosted());
        this.marks = marks;
        this.connections = connections;
        this.applier = applier;
        this.disk = new DiskHealth(raft.status().self());
        this.loggedAtNanos = nowNanos;
        if (own != null && marks.has(Mark.REPLACED)) {
            life.successorAnswered();
        }
        enforce();
        this.published = life.waitingFor();
        this.status = new PublishedStatus(
                statusOf(Health.RUNNING, raft.status()), applier::appliedIndex, disk::status, callbacks);
    }

    InstanceLife life() {
        return life;
    }

    boolean isHosted() {
        return setup != null && setup.hosted();
    }

    public DiskHealth disk() {
        return disk;
    }

    /** See {@link DiskHealth#spaceMeasured}. */
    public boolean spaceMeasured(StorageSpace space) {
        if (!space.isFull()) {
            marks.retry();
        }
        return disk.spaceMeasured(space);
    }

    /** Thread-safe. */
    public PublishedStatus status() {
        return status;
    }

    /** Returns the reason why this node has failed, or null if it has not. Thread-safe. */
    public @Nullable Failure failure() {
        return failure;
    }

    /** Returns whether the life cycle lets this node accept requests. Thread-safe. */
    public boolean serves() {
        return rejection == null;
    }

    /** Returns whether the node has caught up and has passed its comparison. Thread-safe. */
    public boolean isReady() {
        return ready;
    }

    public boolean isOutvoted() {
        return life.state() == InstanceState.OUTVOTED;
    }

    /** Returns why this node is outside its group and rejects all requests, or null. */
    public @Nullable String whyExcluded() {
        if (raft.isRemoved()) {
            return RequestErrors.removed(status.raft());
        }
        NodeId peer = raft.rejectedBy();
        return peer.isNone() ? rejection : RequestErrors.rejected(status.raft().self(), peer);
    }

    /** A node without a vote still needs its timeout to notice the loss of its leader. */
    public boolean ticks() {
        return life.may(May.VOTE) || !status.raft().leader().isNone();
    }

    /** Returns whether the core may get a message with this content. */
    public boolean accepts(Message content) {
        return life.may(May.VOTE)
                || (life.may(May.SEND)
                        && !(content instanceof VoteRequest
                                || content instanceof PreVoteRequest
                                || content instanceof PreVoteResponse
                                || content instanceof TimeoutNow));
    }

    public void failed(Failure why) {
        failure = why;
        publish(status.raft());
    }

    public void closed() {
        status.update(statusOf(Health.CLOSED, status.raft()));
    }

    /** Passes the status with this part of the core to the listeners. */
    public void publish(RaftStatus ofCore) {
        status.update(statusOf(failure == null ? Health.RUNNING : Health.FAILED, ofCore));
    }

    private NodeStatus statusOf(Health health, RaftStatus ofCore) {
        Failure why = failure;
        return new NodeStatus(
                health,
                ofCore,
                applier.appliedIndex(),
                why == null ? null : why.cause(),
                disk.status(),
                raft.isRemoved(),
                raft.rejectedBy(),
                health == Health.RUNNING && !isOutside() ? reasonIn(ofCore) : null);
    }

    /** The log of a removed instance can still have it as a voter, and the status would then report it as ready. */
    private @Nullable String reasonIn(RaftStatus ofCore) {
        boolean isOutdated = life.isAt(InstanceState.LEFT)
                && !ofCore.leader().isNone()
                && ofCore.currentMembership().isVoter(ofCore.self());
        return published == null && isOutdated ? "the entry that has removed it from the group" : published;
    }

    /** The status has other fields for these nodes. Only an instance with a list can return without an operator. */
    private boolean isOutside() {
        return (raft.isRemoved() || !raft.rejectedBy().isNone())
                && (setup == null || !setup.settings().listed());
    }

    private void enforce() {
        life.judged(
                marks.has(Mark.OUTVOTED)
                        ? "a comparison that clears it, because its state has differed from that of the majority."
                                + " Rebuild this replica with empty folders. To trust its state, delete "
                                + marks.describe(Mark.OUTVOTED) + ", and restart it"
                        : null);
        rejection = life.may(May.SERVE) ? null : "This node rejects all requests. It waits for " + life.waitingFor();
        ready = life.may(May.BE_READY);
        connections.setSilent(!life.may(May.SEND));
    }

    /** Continues the words "waits for". Returns null unless the founding rule keeps this node from an election. */
    private @Nullable String waitForFirstMembers() {
        if (!life.isAt(InstanceState.JOINING) || !status.raft().leader().isNone()) {
            return null;
        }
        Membership first = status.raft().currentMembership();
        StringJoiner missing = new StringJoiner("; ");
        raft.foundingObstacles().forEach((node, why) -> {
            String address = first.infoOf(node).address();
            missing.add("node " + node + (address.isEmpty() ? "" : " at " + address) + ": " + why);
        });
        return missing.length() == 0 || !raft.rejectedBy().isNone()
                ? null
                : "a leader, or for all first members to report no data (" + missing
                        + "). Start all of them. If the group is new or restored, you can begin again without one";
    }

    /** Returns the time at which a node on a host logs that first members are missing, or {@code otherwise}. */
    long logsWaitAtNanos(long otherwise) {
        return hasUnloggedWait ? loggedAtNanos + REMINDER_NANOS : otherwise;
    }

    private @Nullable String waitingFor() {
        return rejection == null
                        && raft.awaitsEpoch()
                        && !status.raft().leader().isNone()
                ? Epochs.WAIT
                : life.waitingFor();
    }

    /** Enforces the current state of the life cycle, and reports what the node waits for. */
    void update(long nowNanos) {
        enforce();
        UnreadableEntryException entry = rejection == null ? applier.unreadable() : null;
        String founding = waitForFirstMembers();
        String reason = entry == null
                ? founding == null ? waitingFor() : founding
                : "another member to send entry " + entry.index + ", which its disk cannot read. If no member has the"
                        + " entry or a later snapshot, restore a backup";
        boolean changed = !Objects.equals(reason, published);
        published = reason;
        if (changed) {
            publish(status.raft());
        }
        // A host would log the steps of thousands of groups.
        boolean reports = setup != null && !setup.hosted() && !isOutside();
        hasUnloggedWait = isHosted() && founding != null && (changed || hasUnloggedWait);
        boolean due = changed
                ? rejection != null || (reports && !life.isAttached())
                : (reports || hasUnloggedWait) && nowNanos - loggedAtNanos >= REMINDER_NANOS;
        hasUnloggedWait &= !due;
        loggedAtNanos = changed || due ? nowNanos : loggedAtNanos;
        if (reason != null && due && failure == null) {
            LOG.info(inGroup("node {} waits for {}"), status.raft().self(), reason);
        }
    }
}
