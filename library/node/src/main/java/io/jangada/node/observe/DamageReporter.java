package io.jangada.node.observe;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.Damage;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what a damaged log lacks: each change at once, and every 10 s what is still missing, why, and what the operator
 * can do.
 */
public final class DamageReporter {
    private static final Logger LOG = LoggerFactory.getLogger(DamageReporter.class);
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    private final NodeId self;
    private Damage reported = Damage.NONE;
    private long reportedAtNanos;

    public DamageReporter(NodeId self) {
        this.self = self;
    }

    /** Logs the damage after a step, if there is something new or the interval has passed. */
    public void observe(Damage current, long nowNanos) {
        if (current.isNone() && reported.isNone()) {
            return;
        }
        boolean sameGap = current.hasGap() == reported.hasGap() && current.lastMissing() == reported.lastMissing();
        if (!sameGap) {
            gapChanged(current);
        } else if (!current.promised().equals(reported.promised())) {
            endChanged(current);
        } else if (nowNanos - reportedAtNanos >= INTERVAL_NANOS) {
            stillMissing(current);
        } else {
            return;
        }
        reported = current;
        reportedAtNanos = nowNanos;
    }

    private void gapChanged(Damage current) {
        if (reported.hasGap()) {
            LOG.info(inGroup("node {} has closed the gap in its log up to entry {}"), self, reported.lastMissing());
        }
        if (current.hasGap()) {
            LOG.warn(
                    inGroup("entries {}..{} are damaged on the disk of node {}; fetching them from the other members"),
                    current.firstMissing(),
                    current.lastMissing(),
                    self);
        } else if (current.isNone() || !reported.hasGap()) {
            endChanged(current);
        }
    }

    private void endChanged(Damage current) {
        if (current.isNone()) {
            LOG.info(inGroup("node {} has recovered everything that its damaged disk had lost"), self);
        } else {
            LOG.warn(
                    inGroup("the end of the log of node {} is damaged: the node may have acknowledged"
                            + " entries up to {}. Until a leader has sent them again, it votes as if it had"
                            + " them"),
                    self,
                    text(current.promised().certain()));
        }
    }

    private void stillMissing(Damage current) {
        if (current.hasGap()) {
            LOG.warn(
                    inGroup("node {} still lacks entries {}..{}. Members that lack them too: {}; members"
                            + " that do not answer: {}. The node continues when a member that has them is"
                            + " back, or when a leader is elected without them. If neither is possible, see"
                            + " 'jangada recover'"),
                    self,
                    current.firstMissing(),
                    current.lastMissing(),
                    current.lacking(),
                    current.silent());
        } else {
            LOG.warn(
                    inGroup("node {} still waits for a leader that has the entries it acknowledged, up"
                            + " to {}. Bring back the missing members, or see 'jangada recover'"),
                    self,
                    text(current.promised().certain()));
        }
    }

    private static String text(LogPosition position) {
        return position.index() + " of term " + position.term();
    }
}
