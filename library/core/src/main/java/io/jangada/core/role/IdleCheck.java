package io.jangada.core.role;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.Replicator;
import java.util.Set;
import java.util.function.Predicate;

/** Decides whether a leader that shares the heartbeats of its host needs ticks and heartbeats of its own. */
final class IdleCheck {
    private final Context context;
    private final Replicator replicator;
    private final HeartbeatRounds rounds;
    private final MembershipChanges changes;
    private final WitnessCompaction witnesses;

    /** The latest inputs with which {@link #hasEqualVoters} was true. */
    private Membership equalVoters = Membership.NONE;

    private Set<NodeId> draining = Set.of();

    IdleCheck(
            Context context,
            Replicator replicator,
            HeartbeatRounds rounds,
            MembershipChanges changes,
            WitnessCompaction witnesses) {
        this.context = context;
        this.replicator = replicator;
        this.rounds = rounds;
        this.changes = changes;
        this.witnesses = witnesses;
    }

    /**
     * Returns whether a majority has contact, each member accepts entries or is unreachable, and none changes its role.
     */
    boolean isSteady(Predicate<NodeId> inContact, long nowNanos) {
        long timeoutNanos = context.config.timing().electionTimeoutMaxNanos();
        boolean all = true;
        for (int i = 0; i < context.others().size(); i++) {
            all &= inContact.test(context.others().get(i));
        }
        return !changes.isOpen()
                && context.log.compactableIndex() <= context.log.baseIndex()
                && replicator.allReplicate(inContact, node -> rounds.unheardForNanos(node, nowNanos) >= timeoutNanos)
                && (all || Quorum.isMajority(context.membership(), inContact.or(context.self()::equals)))
                && (hasEqualVoters()
                        || (keepTheirRoles(inContact) && !witnesses.hasOfferFor(inContact) && changes.pause()));
    }

    /**
     * Returns the time at which an append or a round counts as lost; {@link Long#MAX_VALUE} if all are answered.
     *
     * @param tickNanos the time of the latest heartbeats, or of the answers that have replaced them
     */
    long overdueAtNanos(Predicate<NodeId> inContact, boolean readsWait, long tickNanos) {
        long sinceNanos =
                Math.min(replicator.awaitsSinceNanos(inContact), readsWait ? rounds.latestAtNanos() : Long.MAX_VALUE);
        if (sinceNanos == Long.MAX_VALUE) {
            return sinceNanos;
        }
        long intervalNanos = context.config.timing().heartbeatIntervalNanos();
        long lostNanos = sinceNanos + context.lossNanos();
        // The first append of an idle group has no load to wait for, so one additional round checks it early.
        boolean first = tickNanos < lostNanos && rounds.entriesFollowPause(3 * context.lossNanos());
        long dueNanos = first && tickNanos < sinceNanos ? sinceNanos + intervalNanos : lostNanos;
        return Math.max(dueNanos, tickNanos + (first ? intervalNanos : context.lossNanos()));
    }

    /** Returns whether no member can ever need periodic work under this membership. */
    private boolean hasEqualVoters() {
        Membership current = context.membership();
        if (current.equals(equalVoters) && context.draining.equals(draining)) {
            return true;
        }
        boolean equal = current.identity() != 0 && current.learners().isEmpty() && keepTheirRoles(node -> true);
        for (NodeId voter : current.voters()) {
            equal &= !current.infoOf(voter).isWitness() && current.infoOf(voter).incarnation() != 0;
        }
        if (equal) {
            equalVoters = current;
            draining = context.draining;
        }
        return equal;
    }

    /** Returns false if one of these members should become the leader or a voter. */
    private boolean keepTheirRoles(Predicate<NodeId> members) {
        Membership membership = context.membership();
        for (NodeId node : context.others()) {
            boolean shouldLead =
                    membership.isVoter(node) && context.priorityOf(node) > context.priorityOf(context.self());
            if ((shouldLead || membership.promotions().containsKey(node)) && members.test(node)) {
                return false;
            }
        }
        return true;
    }
}
