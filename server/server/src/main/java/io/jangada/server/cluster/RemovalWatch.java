package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Checks once per second whether the node was removed from the cluster, and reports that once. */
public final class RemovalWatch {

    private static final long PAUSE_MILLIS = 1_000;

    private final RaftNode<?> node;
    private final Runnable report;

    private final ScheduledExecutorService timer;

    public RemovalWatch(RaftNode<?> node, Runnable report, ScheduledExecutorService timer) {
        this.node = node;
        this.report = report;
        this.timer = timer;
    }

    /** Starts the checks. */
    public void begin() {
        timer.schedule(this::look, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (node.status().removed()) {
            report.run();
        } else {
            begin();
        }
    }
}
