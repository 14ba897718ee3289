package io.jangada.remote;

import io.netty.channel.EventLoop;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls on one network thread whose futures have not completed. They end if that thread fails. Thread-safe.
 *
 * <p>Netty and {@code CompletableFuture} catch the errors of their callbacks, so a call can get lost without a report.
 * A call that outlives its deadline proves such a loss, and so fails the client.
 */
final class CallsInProgress {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteClient.class);

    /** Lateness is counted in checks by the network thread, so a pause of the process is no loss. */
    private static final int MAX_LATE_CHECKS = 3;

    private final Network network;
    private final EventLoop loop;
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checkIsDue = new AtomicBoolean();
    private final Runnable check;

    CallsInProgress(Network network, EventLoop loop) {
        this.network = network;
        this.loop = loop;
        this.check = network.guarded(this::check);
        network.onFailure(this::abandonAll);
    }

    private void abandonAll(Throwable cause) {
        for (Iterator<Call> all = calls.iterator(); all.hasNext(); all.remove()) {
            all.next().abandon(cause);
        }
        LOG.error("The client has failed, and rejects all requests. Remove the cause, and create another one", cause);
    }

    /** Adds a call. The caller then checks {@link Network#failure}, because an earlier one does not end the call. */
    void add(Call call) {
        calls.add(call);
    }

    void remove(Call call) {
        calls.remove(call);
    }

    /** Starts the checks unless they run. */
    void watch() {
        if (!checkIsDue.get() && !checkIsDue.getAndSet(true)) {
            network.execute(loop, this::checkLater);
        }
    }

    private void checkLater() {
        Future<?> _ = loop.schedule(check, 1, TimeUnit.SECONDS);
    }

    private void check() {
        for (Call call : calls) {
            if (!call.hasEnded() && call.remainingNanos() < 0 && ++call.lateChecks >= MAX_LATE_CHECKS) {
                network.fail(new IllegalStateException("a request was lost, and has not ended at its deadline"));
            }
        }
        checkIsDue.set(false);
        if (!calls.isEmpty()) {
            watch();
        }
    }
}
