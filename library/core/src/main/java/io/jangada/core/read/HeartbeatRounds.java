package io.jangada.core.read;

import io.jangada.core.log.LongQueue;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The numbered heartbeat rounds of one leader, and what the responses prove.
 *
 * <p>A response to a round proves that its sender still followed this leader when it received the heartbeat. The proof
 * counts from the time at which the heartbeat was sent, not from the arrival of the response: the sender may have
 * followed another leader since. All times are of the monotonic clock.
 */
public final class HeartbeatRounds {
    private static final int MAX_OPEN_ROUNDS = 1024;
    private static final Heard NEVER = new Heard();

    /** The latest signs of one node. */
    private static final class Heard {
        long round;
        boolean confirmed;
        long confirmedAtNanos;

        /** A contact shows that a node is alive, but proves nothing for reads and leases. */
        boolean hasContact;

        long contactAtNanos;
    }

    private final Supplier<Membership> membership;
    private final NodeId self;
    /** The start times of the latest rounds. Those that all members have answered are removed. */
    private final LongQueue sentAtNanos = new LongQueue();

    private final Map<NodeId, Heard> heard = new HashMap<>();
    private long intervalNanos;
    private final EntryTimes entries;
    private final long startNanos;
    private long round;

    /**
     * Creates the rounds of a leader that has just been elected. The election counts as a confirmation.
     *
     * @param intervalNanos the usual time between two rounds
     */
    public HeartbeatRounds(Supplier<Membership> membership, NodeId self, long intervalNanos, long nowNanos) {
        this.membership = membership;
        this.self = self;
        this.intervalNanos = intervalNanos;
        this.entries = new EntryTimes(intervalNanos / 16);
        this.startNanos = nowNanos;
    }

    /** Starts a round and returns its number. */
    public long begin(long nowNanos) {
        long answeredByAll = round;
        for (NodeId node : membership.get().members()) {
            answeredByAll = node.equals(self) ? answeredByAll : Math.min(answeredByAll, answeredRound(node));
        }
        while (sentAtNanos.size() > Math.min(round - answeredByAll, MAX_OPEN_ROUNDS - 1)) {
            sentAtNanos.remove();
        }
        sentAtNanos.add(nowNanos);
        return ++round;
    }

    /** Returns the start of the latest round, or the time of the election. */
    public long latestAtNanos() {
        return round == 0 ? startNanos : sentAtNanos.get(sentAtNanos.size() - 1);
    }

    /** Records a response to a round. Unknown round numbers are ignored. */
    public void answered(NodeId node, long answered) {
        if (answered <= answeredRound(node) || answered > round) {
            return;
        }
        update(node).round = answered;
        if (round - answered < sentAtNanos.size()) {
            confirm(node, sentAtNanos.get(sentAtNanos.size() - 1 - (int) (round - answered)));
        }
    }

    private void confirm(NodeId node, long atNanos) {
        Heard known = update(node);
        if (!known.confirmed || atNanos - known.confirmedAtNanos > 0) {
            known.confirmed = true;
            known.confirmedAtNanos = atNanos;
        }
    }

    private Heard of(NodeId node) {
        return heard.getOrDefault(node, NEVER);
    }

    private Heard update(NodeId node) {
        return heard.computeIfAbsent(node, unknown -> new Heard());
    }

    /** Discards all responses of a node, because another replica has its id from now on. */
    public void forget(NodeId node) {
        heard.remove(node);
    }

    /** Returns whether the latest entries have ended a pause of at least this length. */
    public boolean entriesFollowPause(long pauseNanos) {
        return entries.followsPause(pauseNanos);
    }

    /** Records that this leader has created an entry. */
    public void entryCreated(long index, long nowNanos) {
        entries.created(index, nowNanos);
    }

    /**
     * Records that this node has acknowledged an entry in this term: it followed this leader after the entry was
     * created. This confirms leadership, but no round, because reads need a round that started after them.
     */
    public void entryAcknowledged(NodeId node, long index) {
        OptionalLong created = entries.createdSince(index);
        if (created.isPresent()) {
            confirm(node, created.getAsLong());
        }
    }

    /**
     * Records any other response of this term. Before the first round it also proves that its sender follows this
     * leader, because the request was sent after the election.
     */
    public void responded(NodeId node) {
        if (round == 0) {
            confirm(node, startNanos);
        }
    }

    /** Returns the latest round that a majority has answered, including the leader. */
    public long confirmedRound() {
        return Quorum.reachedByMajority(membership.get(), node -> node.equals(self) ? round : of(node).round);
    }

    /** Returns the time since a majority certainly followed this leader. */
    public long unconfirmedForNanos(long nowNanos) {
        return -Quorum.reachedByMajority(membership.get(), node -> -unansweredForNanos(node, nowNanos));
    }

    /**
     * Records that news of a node has arrived. On a slow link, it can answer a message that is many timeouts old. So it
     * counts as a contact, and proves nothing for reads and leases.
     */
    public void progressed(NodeId node, long atNanos) {
        Heard known = update(node);
        if (!known.hasContact || atNanos - known.contactAtNanos > 0) {
            known.hasContact = true;
            known.contactAtNanos = atNanos;
        }
    }

    /** Returns the time since a majority was heard. Contacts count, so a lease must not depend on the result. */
    public long isolatedForNanos(long nowNanos) {
        return -Quorum.reachedByMajority(membership.get(), node -> -unheardForNanos(node, nowNanos));
    }

    /** Returns the time since this node has answered or had contact, or since the election. */
    public long unheardForNanos(NodeId node, long nowNanos) {
        long unanswered = unansweredForNanos(node, nowNanos);
        Heard known = of(node);
        return known.hasContact ? Math.min(unanswered, nowNanos - known.contactAtNanos) : unanswered;
    }

    /** Returns the time since the latest message was sent that this node has answered, or since the election. */
    private long unansweredForNanos(NodeId node, long nowNanos) {
        Heard known = of(node);
        return node.equals(self) ? 0 : nowNanos - (known.confirmed ? known.confirmedAtNanos : startNanos);
    }

    /**
     * Returns how long the next round can be postponed, because acknowledged entries prove as much as a round. The
     * round is due if the result is not positive.
     */
    public long restNanos(long nowNanos) {
        long longest = 0;
        for (NodeId node : membership.get().members()) {
            longest = Math.max(longest, unansweredForNanos(node, nowNanos));
        }
        return intervalNanos - longest;
    }

    /** Returns whether this node has answered this leader at all. */
    public boolean hasAnswered(NodeId node) {
        return node.equals(self) || of(node).confirmed;
    }

    public void setIntervalNanos(long value) {
        intervalNanos = value;
    }

    /** Returns the number of the latest round; 0 before the first one. */
    public long latestRound() {
        return round;
    }

    /** Returns the latest round that this node has answered; 0 if there is none. */
    public long answeredRound(NodeId node) {
        return of(node).round;
    }
}
