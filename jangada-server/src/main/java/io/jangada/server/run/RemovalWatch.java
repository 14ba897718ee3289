package io.jangada.server.run;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once per second whether this member was removed from the cluster, that is, whether a committed membership does
 * not contain it. Reports this once.
 */
final class RemovalWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalWatch.class);

    private static final long PAUSE_MILLIS = 1_000;

    private final RaftNode<?> node;
    private final NodeId self;
    private final ServerEvents events;

    private final ScheduledExecutorService timer;

    RemovalWatch(RaftNode<?> node, NodeId self, ServerEvents events, ScheduledExecutorService timer) {
        this.node = node;
        this.self = self;
        this.events = events;
        this.timer = timer;
    }

    /** Starts the checks. */
    void begin() {
        Future<?> unused = timer.schedule(this::look, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (removed()) {
            report();
        } else {
            begin();
        }
    }

    private boolean removed() {
        NodeStatus status = node.status();
        MembershipAt now = status.raft().membership();
        return status.removed()
                || (!now.membership().isNone()
                        && !now.membership().isMember(self)
                        && status.raft().commitIndex() >= now.index());
    }

    private void report() {
        LOG.error(
                "this member ({}) has been removed from the cluster and stops. Its data folder can no longer be used."
                        + " To use the server again, delete the folder, add it as a new member ('jangada member add'),"
                        + " and start it with --join",
                self);
        events.removed();
    }
}
