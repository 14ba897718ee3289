package io.jangada.node.leadership;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.node.apply.Applier;
import io.jangada.node.compare.ReleaseSurvey;
import io.jangada.node.duty.Duty;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.RequestFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty of a leader to append the entry after which sessions keep the order of their commands (decisions.md). It
 * waits until all members run this release, and asks them again only while the log grows.
 */
public final class SessionUpgrade implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(SessionUpgrade.class);

    private final Applier<?> applier;
    private final Supplier<ReleaseSurvey> releases;
    private @Nullable RequestFuture<Boolean> survey;
    private boolean hasReportedWait;

    /** The term and the end of the log at the start of the latest survey. */
    private long askedTerm;

    private long askedIndex;

    /** The end of the log after the latest attempt in {@link #askedTerm}. */
    private long appendedIndex;

    /** This duty must run after the survey, so that no change of the members comes between its end and the entry. */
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
            answered(asked.join(), turn);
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
        releases.get().request(asked, turn);
        turn.changed();
    }

    private void answered(boolean allUpgraded, Turn turn) {
        if (allUpgraded) {
            turn.step(new Event.AppendUpgrade());
            appendedIndex = turn.status().lastIndex();
        }
        if (allUpgraded && hasReportedWait) {
            LOG.info(inGroup("all members are upgraded, so sessions start to keep the order of their commands"));
        } else if (!allUpgraded && !hasReportedWait) {
            LOG.info(inGroup("sessions do not keep the order of their commands yet, because a member runs the last"
                    + " release or is unreachable. Upgrade, start or remove it"));
        }
        hasReportedWait = !allUpgraded;
    }
}
