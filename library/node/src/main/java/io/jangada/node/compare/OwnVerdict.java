package io.jangada.node.compare;

import io.jangada.api.StateComparison;
import io.jangada.core.model.NodeId;
import io.jangada.node.duty.Turn;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.folder.FolderMarks.Mark;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides from the comparisons whether the state of this node may be trusted. Only for the thread of the loop. */
public final class OwnVerdict {
    /** After this many attempts without a result, a comparison counts as impossible. */
    private static final int ATTEMPTS = 4;

    private final FolderMarks marks;

    /** The index from which a comparison counts for the readiness; -1 until this node has caught up. */
    private long neededIndex = -1;

    private long passedIndex = -1;
    private long confirmedIndex = -1;
    private @Nullable String obstacle;
    private long copiedIndex;
    private int attempts;
    private boolean attempting;

    OwnVerdict(FolderMarks marks) {
        this.marks = marks;
    }

    /** Requests the comparison after a start. Further calls have no effect. */
    public void caughtUp(long index) {
        neededIndex = neededIndex < 0 ? index : neededIndex;
    }

    /** Returns whether that comparison has passed, or is impossible. */
    public boolean hasPassed() {
        return passedIndex >= neededIndex;
    }

    /** Returns why it has passed without the digest of another member, or null. */
    public @Nullable String whyNotCompared() {
        return confirmedIndex >= neededIndex ? null : obstacle;
    }

    /** Returns a number that changes with the facts on which the readiness of the node depends. */
    int summary() {
        return (hasPassed() ? 1 : 0) + (isOutvoted() ? 2 : 0);
    }

    boolean isAwaited() {
        return neededIndex >= 0 && (passedIndex < neededIndex || isOutvoted());
    }

    long neededIndex() {
        return neededIndex;
    }

    boolean isOutvoted() {
        return marks.has(Mark.OUTVOTED);
    }

    boolean isCopy() {
        return marks.has(Mark.UNCHECKED);
    }

    void receivesSnapshot(long index) {
        copiedIndex = index;
        marks.set(Mark.UNCHECKED, true);
    }

    void impossible(@Nullable String why) {
        obstacle = hasPassed() ? obstacle : why;
        passedIndex = Math.max(passedIndex, neededIndex);
    }

    /** Returns false while the previous attempt waits for a slow digest. */
    boolean beginAttempt() {
        boolean begins = !attempting;
        attempting = true;
        return begins;
    }

    void attemptEnded() {
        attempting = false;
        if (++attempts >= ATTEMPTS) {
            impossible("the other members have not answered in " + ATTEMPTS + " attempts. Check their logs");
        }
    }

    void add(StateComparison result, DigestExchange exchange, Turn turn) {
        boolean suspect = result.suspects().contains(turn.self());
        if (result.decided() && result.equal().contains(turn.self())) {
            marks.set(Mark.OUTVOTED, suspect);
            marks.set(Mark.UNCHECKED, isCopy() && (suspect || result.index() <= copiedIndex));
            passedIndex = suspect ? passedIndex : result.index();
        }
        if (suspect || result.equal().size() > 1) {
            confirmedIndex = result.index();
        }
        obstacle = exchange.whyAlone(turn);
        if (exchange.isOutnumbered(turn) || exchange.failsAlone()) {
            // Neither stops this node. But a rollout must not continue while it is unclear which state is right.
            attempts = 0;
        } else if (!exchange.isOpen()) {
            List<NodeId> silent = exchange.silent(turn);
            boolean complete = suspect
                    ? silent.stream().noneMatch(turn.members()::isVoter)
                    : !silent.contains(turn.status().leader());
            passedIndex = complete ? result.index() : passedIndex;
        }
    }
}
