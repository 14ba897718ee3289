package io.jangada.node.compare;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.node.apply.Applier;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.RequestFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The duty of a leader to append the entry after which sessions keep the order of their commands (decision 0056). It
 * waits until all members run this release, and asks them again only while the log grows.
 */
public final class SessionUpgrade implements Duty {
    private final Applier<?> applier;
    private final Supplier<ReleaseSurvey> releases;
    private @Nullable RequestFuture<Boolean> survey;

    /** The term and the end of the log at the start of the latest survey. */
    private long askedTerm;

    private long askedIndex;

    /** The end of the log after the latest attempt in {@link #askedTerm}. */
    private long appendedIndex;

    public SessionUpgrade(Applier<?> applier, Supplier<ReleaseSurvey> releases) {
        this.applier = applier;
        this.releases = releases;
    }

    @Override
    public long run(Turn turn) {
        RaftStatus status = turn.status();
        if (!status.leads() || !applier.sessions().needsUpgrade()) {
            survey = null;
            return NEVER;
        }
        RequestFuture<Boolean> asked = survey;
        if (status.term() != askedTerm) {
            appendedIndex = 0;
            ask(turn);
        } else if (asked != null && asked.isDone()) {
            survey = null;
            if (asked.join()) {
                turn.step(new Event.AppendUpgrade());
                appendedIndex = turn.status().lastIndex();
            }
        } else if (asked == null && status.lastIndex() > askedIndex && applier.appliedIndex() >= appendedIndex) {
            ask(turn);
        }
        return WITH_TICKS;
    }

    private void ask(Turn turn) {
        askedTerm = turn.status().term();
        askedIndex = turn.status().lastIndex();
        RequestFuture<Boolean> asked = new RequestFuture<>();
        survey = asked;
        asked.thenRun(turn::changed);
        releases.get().request(asked, turn);
        turn.changed();
    }
}
