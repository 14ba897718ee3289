package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.Raft;
import io.jangada.core.RaftStatus;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.Message;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.step.Event;
import io.jangada.node.request.Inbox;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of one group on this host, as {@link LeaderPlacement} sees and moves it. Thread-safe, except for
 * {@link #runTurn}.
 */
final class GroupLeadership {
    /** The request id for which no client waits. */
    private static final long NO_REQUEST = 0;

    /** The group accepts no commands until the target has caught up, so the target must not lag further. */
    private static final long MAX_LAG_ENTRIES = 4_096;

    /** The number of longest election timeouts for which spreading leaves a new leader alone. */
    private static final int REST = 2;

    /** The same after a transfer that a user has requested. */
    private static final int REST_AFTER_REQUEST = 60;

    /** A transfer that the host wants. */
    static final class Move {
        final NodeId target;
        final long term;
        final long startNanos;
        private final boolean urgent;
        /** True if the loop has not started the transfer, because the group or the target is not ready for it. */
        volatile boolean declined;

        private Move(NodeId target, long term, long startNanos, boolean urgent) {
            this.target = target;
            this.term = term;
            this.startNanos = startNanos;
            this.urgent = urgent;
        }
    }

    private record Tenure(long term, long restsUntilNanos) {}

    private final GroupId group;
    private final GroupTransport transport;
    private final HostHeartbeats heartbeats;
    private final GroupContacts contacts;
    private final long timeoutNanos;
    private final AtomicReference<@Nullable Move> wanted = new AtomicReference<>();

    private volatile @Nullable Inbox<?> inbox;
    private volatile Tenure tenure = new Tenure(0, 0);
    /** A transfer that arrives before this time was chosen by a host. */
    private volatile long announcedUntilNanos;
    /** The term that this node wins if the latest transfer of a user succeeds. */
    private volatile long requestedTerm;

    GroupLeadership(GroupId group, GroupTransport transport, HostHeartbeats heartbeats, GroupContacts contacts) {
        this.group = group;
        this.transport = transport;
        this.heartbeats = heartbeats;
        this.contacts = contacts;
        this.timeoutNanos = heartbeats.timing().electionTimeoutMaxNanos();
        this.announcedUntilNanos = heartbeats.nanoTime();
    }

    void attach(Inbox<?> ofNode) {
        inbox = ofNode;
    }

    GroupId group() {
        return group;
    }

    /** Returns null while the node does not run. */
    @Nullable
    GroupRow row() {
        return contacts.row();
    }

    Membership membership() {
        return contacts.membership();
    }

    Set<NodeId> drainingHosts() {
        return heartbeats.draining();
    }

    boolean leads() {
        GroupRow own = row();
        return own != null && own.leader().equals(heartbeats.self());
    }

    /** Returns whether the leader has led long enough to be moved for an even spread. */
    boolean hasRested(long nowNanos) {
        GroupRow own = row();
        Tenure latest = tenure;
        return own != null && own.term() == latest.term() && nowNanos - latest.restsUntilNanos() >= 0;
    }

    /** Records the messages that show who has chosen a transfer. Without a notice, it counts as that of a user. */
    void observe(Message message) {
        if (message instanceof TransferNotice) {
            announcedUntilNanos = heartbeats.nanoTime() + timeoutNanos;
        } else if (message instanceof TimeoutNow && heartbeats.nanoTime() - announcedUntilNanos >= 0) {
            requestedTerm = message.term() + 1;
        }
    }

    /**
     * Asks the loop to transfer the leadership of this term.
     *
     * @param urgent whether the transfer may interrupt the catch-up of a new voter
     */
    Move move(NodeId target, long term, boolean urgent, long nowNanos) {
        Move move = new Move(target, term, nowNanos, urgent);
        wanted.set(move);
        wake();
        return move;
    }

    void wake() {
        Inbox<?> ofNode = inbox;
        if (ofNode != null) {
            ofNode.wake();
        }
    }

    /** Records a new leadership, and starts or declines the wanted transfer. Only for the thread of the loop. */
    void runTurn(Raft raft, RaftStatus status, long nowNanos) {
        if (status.leads() && status.term() != tenure.term()) {
            int timeouts = status.term() == requestedTerm ? REST_AFTER_REQUEST : REST;
            tenure = new Tenure(status.term(), nowNanos + timeouts * timeoutNanos);
        }
        Move move = wanted.get() == null ? null : wanted.getAndSet(null);
        Inbox<?> ofNode = inbox;
        if (move == null || ofNode == null) {
            return;
        }
        boolean ready = allows(move, status)
                && raft.progress(nowNanos).stream().anyMatch(peer -> isReadyTarget(peer, move, status));
        boolean fit = raft.isFitToLead(move.target, nowNanos);
        if (ready && (fit || move.urgent)) {
            transport.send(group, new TransferNotice(status.self(), move.target));
            // A draining host must leave, so the core chooses the best other voter.
            ofNode.event(new Event.Transfer(NO_REQUEST, fit ? move.target : NodeId.NONE, timeoutNanos));
        } else {
            move.declined = true;
            if (ready) {
                // The report of an idle target can be outdated. The heartbeats of a read update it.
                ofNode.event(new Event.Read(List.of(NO_REQUEST)));
            }
        }
    }

    private static boolean allows(Move move, RaftStatus status) {
        Membership members = status.currentMembership();
        return status.term() == move.term
                && status.membership().index() <= status.commitIndex()
                && !members.isJoint()
                && (move.urgent || members.promotions().isEmpty());
    }

    private boolean isReadyTarget(PeerProgress peer, Move move, RaftStatus status) {
        return peer.node().equals(move.target)
                && contacts.has(move.target)
                && peer.state() == PeerProgress.State.REPLICATE
                && status.commitIndex() - peer.matchIndex() <= MAX_LAG_ENTRIES;
    }
}
