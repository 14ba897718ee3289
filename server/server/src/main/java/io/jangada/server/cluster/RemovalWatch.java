package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks once per second whether the node was removed from the cluster, and reports that once. */
public final class RemovalWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalWatch.class);

    private static final long PAUSE_MILLIS = 1_000;

    private final RaftNode<?> node;
    private final NodeId self;
    private final ServerEvents events;

    private final ScheduledExecutorService timer;

    public RemovalWatch(RaftNode<?> node, NodeId self, ServerEvents events, ScheduledExecutorService timer) {
        this.node = node;
        this.self = self;
        this.events = events;
        this.timer = timer;
    }

    /** Starts the checks. */
    public void begin() {
        timer.schedule(this::look, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (node.status().removed()) {
            report();
        } else {
            begin();
        }
    }

    private void report() {
        LOG.error(
                "this member ({}) has been removed from the cluster and stops. Its data folder can no longer be used."
                        + " To use the server again, delete the folder, add it as a new member ('jangada member add'),"
                        + " and start it as that command prints",
                self);
        events.removed();
    }
}
