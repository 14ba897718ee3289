package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.node.duty.Turn;
import io.jangada.node.leadership.AutomaticTransfers;
import io.jangada.node.request.Inbox;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The leadership of one group on this host, as {@link LeaderPlacement} sees and moves it. Thread-safe, except for
 * {@link #recordTenure}.
 */
final class GroupLeadership {
    /** The group accepts no commands until the target has caught up, so the target must not lag further. */
    private static final long MAX_LAG_ENTRIES = 4_096;

    /** The number of longest election timeouts for which spreading leaves a new leader alone. */
    private static final int REST = 2;

    /** The same after a transfer that a user has requested. */
    private static final int REST_AFTER_REQUEST = 60;

    /**
     * A transfer that the host wants.
     *
     * @param declined becomes true if the loop does not start it, because the group or the target is not ready
     */
    record Move(NodeId target, long term, long startNanos, boolean urgent, AtomicBoolean declined) {}

    private record Tenure(long term, long restsUntilNanos) {}

    private final GroupId group;
    private final GroupTransport transport;
    private final HostHeartbeats heartbeats;
    private final GroupContacts contacts;
    private final long timeoutNanos;
    private final Inbox<?> inbox;

    private volatile Tenure tenure = new Tenure(0, 0);

    GroupLeadership(
            GroupId group,
            GroupTransport transport,
            HostHeartbeats heartbeats,
            GroupContacts contacts,
            Inbox<?> inbox) {
        this.group = group;
        this.transport = transport;
        this.heartbeats = heartbeats;
        this.contacts = contacts;
        this.timeoutNanos = heartbeats.timing().electionTimeoutMaxNanos();
        this.inbox = inbox;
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

    /**
     * Asks the loop to transfer the leadership of this term.
     *
     * @param urgent whether the transfer may interrupt the catch-up of a new voter
     */
    Move move(NodeId target, long term, boolean urgent, long nowNanos) {
        Move move = new Move(target, term, nowNanos, urgent, new AtomicBoolean());
        inbox.run(turn -> start(move, turn));
        return move;
    }

    void wake() {
        inbox.wake();
    }

    /** Records a new leadership. Only for the thread of the loop. */
    void recordTenure(RaftStatus status, long nowNanos) {
        if (status.leads() && status.term() != tenure.term()) {
            int timeouts = status.term() == transport.requestedTerm() ? REST_AFTER_REQUEST : REST;
            tenure = new Tenure(status.term(), nowNanos + timeouts * timeoutNanos);
        }
    }

    private void start(Move move, Turn turn) {
        RaftStatus status = turn.status();
        long nowNanos = turn.nowNanos();
        boolean ready = status.term() == move.term
                && (move.urgent || turn.members().promotions().isEmpty())
                && turn.raft().progress(nowNanos).stream().anyMatch(peer -> isReadyTarget(peer, move, status));
        Event event = ready ? AutomaticTransfers.transferOrProbe(move.target, move.urgent, nowNanos, turn) : null;
        if (event instanceof Event.Transfer) {
            transport.send(group, new TransferNotice(status.self(), move.target));
        } else {
            move.declined.set(true);
        }
        turn.step(event);
    }

    private boolean isReadyTarget(PeerProgress peer, Move move, RaftStatus status) {
        return peer.node().equals(move.target)
                && contacts.test(move.target)
                && peer.state() == PeerProgress.State.REPLICATE
                && status.commitIndex() - peer.matchIndex() <= MAX_LAG_ENTRIES;
    }
}
