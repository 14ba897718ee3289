package io.jangada.node.restore;

import static java.util.Objects.requireNonNull;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Membership;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.Event;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Turn;
import java.util.List;

/** Replaces the log and the state of a group's only voter. Only the deprecated {@code replaceBy} uses this. */
public final class StateReplacement {

    private static final long NO_TERM = 0;

    private StateReplacement() {}

    public static void requireNewest(SnapshotMeta stored, Applier<?> applier) {
        if (!applier.hasNewest(requireNonNull(stored, "stored"))) {
            throw new IllegalArgumentException(
                    "stored is " + stored + ", which is not the newest snapshot of this node. Store it first");
        }
    }

    /** Replaces the log and the state in two steps of the loop, so no other event can come between them. */
    public static void run(SnapshotMeta stored, Turn turn) {
        RaftStatus status = turn.status();
        Membership members = status.currentMembership();
        boolean decidesAlone = !members.isJoint() && members.voters().equals(List.of(status.self()));
        if (!decidesAlone || stored.term() != status.term() || stored.index() <= status.lastIndex()) {
            return;
        }
        // A leader never replaces its log.
        turn.step(new Event.StepDown(Turn.NO_REQUEST));
        // The core handles the snapshot like one that a previous leader has sent, so it sends no answer.
        SnapshotRequest last =
                new SnapshotRequest(status.self(), status.self(), NO_TERM, stored, stored.sizeBytes(), new byte[0]);
        turn.step(new Event.ChunkStaged(last, SnapshotOutcome.INSTALLED, stored.sizeBytes()));
    }
}
