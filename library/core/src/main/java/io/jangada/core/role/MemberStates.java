package io.jangada.core.role;

import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides whether the state machines of learners, and of voters with a higher priority, have the state of the group.
 * The log alone does not show that: a restore can take long or fail, and a call can block. Such a node must not replace
 * a voter or a leader that works.
 */
final class MemberStates {
    /**
     * The latest report of a member.
     *
     * @param due the commit index at its first report
     * @param advancedAtNanos the latest time at which it had applied more than before
     */
    private record Report(long applied, long due, long advancedAtNanos) {
        boolean reaches(long index) {
            // A custom transport may not carry the applied index.
            return applied < 0 || applied >= index;
        }
    }

    private final Context context;
    private final Predicate<NodeId> isLive;
    private final long startIndex;
    private final Map<NodeId, Report> reports = new TreeMap<>();

    MemberStates(Context context, Predicate<NodeId> isLive) {
        this.context = context;
        this.isLive = isLive;
        this.startIndex = context.log.lastIndex();
    }

    void observe(HeartbeatResponse response) {
        if (!isWatched(response.from()) || (response.appliedIndex() < 0 && !mustReport(response.from()))) {
            return;
        }
        // The commit index of a new leader can be outdated.
        long committed = Math.max(startIndex, context.log.commitIndex());
        long applied = response.appliedIndex();
        Report last = reports.get(response.from());
        if (last == null) {
            // One report shows no progress.
            reports.put(response.from(), new Report(applied, committed, context.now() - timeoutNanos()));
        } else if (applied > last.applied()) {
            reports.put(response.from(), new Report(applied, last.due(), context.now()));
        }
    }

    private long timeoutNanos() {
        return context.config.timing().electionTimeoutMaxNanos();
    }

    /** Under load, even the leader has not applied all committed entries. So progress is enough. */
    private boolean works(Report report) {
        return report.reaches(report.due())
                && (report.reaches(context.log.commitIndex())
                        || context.now() - report.advancedAtNanos() < timeoutNanos());
    }

    private boolean isWatched(NodeId node) {
        return context.membership().isLearner(node) || context.priorityOf(node) > context.priorityOf(context.self());
    }

    /** A custom transport need not report connections, and a report can arrive before that. */
    private boolean mustReport(NodeId node) {
        return isWatched(node) && (reports.containsKey(node) || context.incarnations.isReported(node));
    }

    /** Returns whether a member has the state. */
    boolean hasState(NodeId member) {
        Report report = reports.get(member);
        return !mustReport(member) || (report != null && works(report) && isLive.test(member));
    }

    /**
     * Returns whether heartbeats are necessary, because such a member is live and has not reported all committed
     * entries.
     */
    boolean needsReports() {
        for (NodeId member : context.others()) {
            if (mustReport(member) && isLive.test(member)) {
                Report report = reports.get(member);
                if (report == null || !report.reaches(context.log.commitIndex())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Discards the reports of the nodes that pass the test. */
    void forget(Predicate<NodeId> nodes) {
        reports.keySet().removeIf(nodes);
    }
}
