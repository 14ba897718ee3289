package io.jangada.core.role;

import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.replication.Replicator;
import io.jangada.core.snapshot.CompactionPermit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Lets witnesses compact their logs, by offering them a {@link CompactionPermit} for the newest snapshot of this
 * leader.
 *
 * <p>A witness can pass an entry on only while it is in its log. So the offer waits until all full voters have the
 * entries: otherwise this leader could have the only copy of a committed command.
 */
final class WitnessCompaction {
    private static final byte[] NO_BYTES = new byte[0];

    private final Context context;
    private final Replicator replicator;

    /** The index of the latest snapshot that each member has confirmed. */
    private final Map<NodeId, Long> confirmed = new HashMap<>();

    private long nextOfferNanos;

    WitnessCompaction(Context context, Replicator replicator) {
        this.context = context;
        this.replicator = replicator;
        this.nextOfferNanos = context.now();
    }

    /** Sends the offers that are due, at most once per election timeout. */
    void onHeartbeat() {
        SnapshotMeta snapshot = context.log.snapshot();
        if (snapshot == null || context.log.isOfWitness() || context.now() - nextOfferNanos < 0) {
            return;
        }
        context.membership().info().forEach((node, info) -> {
            if (info.isWitness() && mayCompact(node, snapshot.index())) {
                nextOfferNanos = context.now() + context.config.timing().electionTimeoutMinNanos();
                context.out()
                        .send(new SnapshotRequest(
                                context.self(), node, context.term(), CompactionPermit.upTo(snapshot), 0, NO_BYTES));
            }
        });
    }

    /** Returns whether one of these nodes is a witness that still needs an offer. */
    boolean hasOfferFor(Predicate<NodeId> nodes) {
        long index = context.log.snapshotIndex();
        for (NodeId node : context.others()) {
            if (context.membership().infoOf(node).isWitness() && nodes.test(node) && mayCompact(node, index)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayCompact(NodeId witness, long index) {
        if (confirmed.getOrDefault(witness, 0L) >= index || replicator.matchIndex(witness) < index) {
            return false;
        }
        Membership membership = context.membership();
        for (NodeId node : membership.members()) {
            if (membership.isVoter(node)
                    && !membership.infoOf(node).isWitness()
                    && replicator.matchIndex(node) < index) {
                return false;
            }
        }
        return true;
    }

    void onResponse(SnapshotResponse response) {
        // The response to a plain offer can be NOT_NEEDED although the witness keeps the entries.
        if (response.outcome() == SnapshotOutcome.INSTALLED || CompactionPermit.isConfirmedBy(response)) {
            confirmed.merge(response.from(), response.snapshotIndex(), Math::max);
        }
    }
}
