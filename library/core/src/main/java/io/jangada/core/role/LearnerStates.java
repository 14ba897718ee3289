package io.jangada.core.role;

import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides whether the state machines of learners have the state of the group. The log alone does not show that: a
 * restore can take long or fail, and such a node must not replace a voter that works.
 */
final class LearnerStates {
    /**
     * The latest report of a learner.
     *
     * @param due the index that it must have applied: the commit index at its first report, and later that of one to
     *     two election timeouts ago
     * @param nextDue the commit index at {@code sampledAtNanos}
     */
    private record Report(long applied, long due, long nextDue, long sampledAtNanos) {
        boolean reaches(long index) {
            // A custom transport may not carry the applied index.
            return applied < 0 || applied >= index;
        }
    }

    private final Context context;
    private final Predicate<NodeId> isLive;
    private final long startIndex;
    private final Map<NodeId, Report> reports = new TreeMap<>();

    LearnerStates(Context context, Predicate<NodeId> isLive) {
        this.context = context;
        this.isLive = isLive;
        this.startIndex = context.log.lastIndex();
    }

    void observe(HeartbeatResponse response) {
        if (!isReportingLearner(response.from())) {
            return;
        }
        // The commit index of a new leader can be outdated.
        long committed = Math.max(startIndex, context.log.commitIndex());
        long applied = response.appliedIndex();
        Report last = reports.getOrDefault(response.from(), new Report(applied, committed, committed, context.now()));
        boolean advances =
                context.now() - last.sampledAtNanos() >= context.config.timing().electionTimeoutMaxNanos();
        reports.put(
                response.from(),
                advances
                        ? new Report(applied, last.nextDue(), committed, context.now())
                        : new Report(applied, last.due(), last.nextDue(), last.sampledAtNanos()));
    }

    private boolean isReportingLearner(NodeId node) {
        return context.membership().isLearner(node) && context.features().has(node, PeerFeature.APPLIED_INDEX);
    }

    /** Returns whether a learner has the state. A node before release 0.4.0 reports nothing, and always passes. */
    boolean hasState(NodeId learner) {
        Report report = reports.get(learner);
        return !isReportingLearner(learner) || (report != null && report.reaches(report.due()) && isLive.test(learner));
    }

    /** Returns whether heartbeats are necessary, because a live learner has not reported all committed entries. */
    boolean needsReports() {
        for (NodeId learner : context.membership().learners()) {
            Report report = reports.get(learner);
            if (isReportingLearner(learner)
                    && isLive.test(learner)
                    && (report == null || !report.reaches(context.log.commitIndex()))) {
                return true;
            }
        }
        return false;
    }

    /** Discards the reports of the nodes that pass the test. */
    void forget(Predicate<NodeId> nodes) {
        reports.keySet().removeIf(nodes);
    }
}
