package io.jangada.node.host;

import io.jangada.node.Worker;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker of a host that runs again after an error, such as a lack of memory. Only its own deadline would start its
 * next step, so one error would otherwise end it until the host restarts. It must store nothing.
 */
public record PeriodicWorker(Worker worker) implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWorker.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Override
    public long runOnce(long nowNanos) {
        try {
            return worker.runOnce(nowNanos);
        } catch (Throwable e) {
            report(e);
            return nowNanos + PAUSE_NANOS;
        }
    }

    private void report(Throwable cause) {
        try {
            LOG.error("the worker '{}' of this host has failed; it runs again in a second", roleName(), cause);
        } catch (OutOfMemoryError e) {
            // The next step matters more than this line.
        }
    }

    @Override
    public String roleName() {
        return worker.roleName();
    }

    @Override
    public void onWork(Runnable signal) {
        worker.onWork(signal);
    }
}
