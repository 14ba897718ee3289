package io.jangada.testkit.careless;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;

/**
 * A schedule that random faults rarely produce. A follower agrees to a skip, restarts with corrected code, and
 * acknowledges commands. Its later answers are lost, and those of the other members reach the leader only then.
 */
final class OutdatedAnswers {
    private static final long MILLI = 1_000_000;
    private static final long RESTART_NANOS = 20 * MILLI;
    private static final long SILENCE_NANOS = 1_500 * MILLI;

    /** The answer of a member that has failed at the command, and has never applied it. */
    private static final long CONSENT = 3;

    private final CarelessRun run;
    private final long delayNanos;
    private NodeId corrected = NodeId.NONE;
    private long startNanos;

    OutdatedAnswers(CarelessRun run) {
        this.run = run;
        this.delayNanos = run.releases.between(200, 600) * MILLI;
    }

    /** Returns whether the network loses this message. Consent is lost until all members can give it. */
    boolean loses(Message message) {
        if (!(ExtensionCodec.decode(message) instanceof StateNotice notice) || notice.kind() != StateNotice.Kind.SKIP) {
            return false;
        } else if (!corrected.isNone()) {
            return run.clock.now() - startNanos < (message.from().equals(corrected) ? SILENCE_NANOS : delayNanos);
        } else if (notice.value() != CONSENT) {
            return false;
        } else if (!allWaitAt(notice.id()) || !leads(nodeOf(message.to()))) {
            return true;
        }
        corrected = message.from();
        startNanos = run.clock.now();
        run.clock.after(RESTART_NANOS, () -> run.correctOne(nodeOf(corrected), SILENCE_NANOS));
        return false;
    }

    private CarelessNode nodeOf(NodeId id) {
        return run.nodes.stream().filter(each -> each.id.equals(id)).findFirst().orElseThrow();
    }

    private static boolean leads(CarelessNode member) {
        return member.node != null && member.node.status().raft().leads();
    }

    private boolean allWaitAt(long index) {
        return run.commandFailures.membersAt(index, run.clock.now()).size() == run.nodes.size()
                && run.nodes.stream()
                        .allMatch(each ->
                                each.node != null && !each.skipEntries.isEmpty() && !run.network.isIsolated(each.id));
    }
}
