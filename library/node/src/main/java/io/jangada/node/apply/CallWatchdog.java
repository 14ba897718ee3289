package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.NodeId;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.thread.UserCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches for calls into user code that block. It ends the requests that become overdue because of them, and logs each
 * such call after 3 s, 30 s, 300 s and so on. It also ends the requests that are overdue because the state machine is
 * slow.
 *
 * <p>The loop runs the checks, because it never runs user code itself. Thread-safe, because the thread that closes the
 * node runs them too.
 */
public final class CallWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(CallWatchdog.class);
    private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BUSY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_FRAMES = 40;

    /** A call that had not returned at the last check. */
    private record Seen(UserCalls.Call call, long sinceNanos, long reportAfterNanos) {}

    private final NodeId self;
    private final Applier<?> applier;
    private final CallbackExecutor callbacks;
    private final AppendListeners appendListeners;
    private final Map<Thread, Seen> seen = new HashMap<>();
    private volatile long nextNanos = Long.MAX_VALUE;
    private long nextSearchNanos;
    private String advice = "";

    public CallWatchdog(NodeId self, Applier<?> applier, CallbackExecutor callbacks, AppendListeners appendListeners) {
        this.self = self;
        this.applier = applier;
        this.callbacks = callbacks;
        this.appendListeners = appendListeners;
    }

    /** Begins the checks. Only a node with threads of its own needs them. */
    public synchronized void start(long nowNanos) {
        nextSearchNanos = nowNanos;
        nextNanos = nowNanos;
    }

    /** Runs a check if one is due. Returns the time of the next one. */
    public long check(long nowNanos) {
        return nextNanos == Long.MAX_VALUE || nowNanos - nextNanos < 0 ? nextNanos : checkNow(nowNanos);
    }

    /** Returns whether user code runs or waits for a thread. */
    public boolean hasCalls() {
        return nextNanos != Long.MAX_VALUE && (applier.calls().isInCall() || !callbacks.isIdle());
    }

    private synchronized long checkNow(long nowNanos) {
        List<UserCalls.Call> current = new ArrayList<>(callbacks.running());
        applier.calls().borrow(call -> {
            current.add(call);
            applier.deliverSoon();
            Seen previous = seen.get(call.thread());
            boolean blocks = previous != null && previous.call().equals(call);
            boolean reports = previous != null && nowNanos - previous.sinceNanos() >= previous.reportAfterNanos();
            advice = blocks && reports ? applier.blockedIn(call) : "";
            // The applier waits during a search, so a search in each check would slow it down.
            // Only the second check in a row shows whether one call blocks or many are slow.
            if (blocks || (previous != null && nowNanos - nextSearchNanos >= 0)) {
                nextSearchNanos = nowNanos + IDLE_INTERVAL_NANOS;
                applier.relieve(request -> {
                    if (nowNanos - request.deadlineNanos >= 0) {
                        request.fail(
                                blocks ? RequestErrors.blocked(request, call.what()) : RequestErrors.behind(request));
                    }
                });
            }
        });
        appendListeners.expire(nowNanos);
        callbacks.addThreadsIfStuck();
        observe(current, nowNanos);
        nextNanos = nowNanos + (current.isEmpty() ? IDLE_INTERVAL_NANOS : BUSY_INTERVAL_NANOS);
        return nextNanos;
    }

    private void observe(List<UserCalls.Call> current, long nowNanos) {
        seen.values().removeIf(previous -> !current.contains(previous.call()));
        for (UserCalls.Call call : current) {
            Seen previous = seen.computeIfAbsent(call.thread(), thread -> new Seen(call, nowNanos, FIRST_REPORT_NANOS));
            long durationNanos = nowNanos - previous.sinceNanos();
            if (durationNanos >= previous.reportAfterNanos()) {
                seen.put(call.thread(), new Seen(call, previous.sinceNanos(), 10 * previous.reportAfterNanos()));
                report(call, durationNanos);
            }
        }
    }

    private void report(UserCalls.Call call, long durationNanos) {
        if (call.what().equals(UserCalls.RESTORE)) {
            return; // Restoring a large state takes long.
        }
        if (call.what().equals(UserCalls.LIVE_STATE)) {
            LOG.warn(
                    inGroup("node {}: commands and reads have waited {} s for {}. To let them continue, return a copy"
                            + " of the state whose isFrozen() is true. Stack of thread {}:{}"),
                    self,
                    TimeUnit.NANOSECONDS.toSeconds(durationNanos),
                    call.what(),
                    call.thread().getName(),
                    stackOf(call.thread()));
            return;
        }
        LOG.warn(
                inGroup("node {}: {} has not returned for {} s. Until it returns, {}. User code must not"
                        + " wait there, least of all for this node; move the waiting to another thread."
                        + "{} Stack of thread {}:{}"),
                self,
                call.what(),
                TimeUnit.NANOSECONDS.toSeconds(durationNanos),
                applier.calls().isIn(call.thread())
                        ? "this node applies no commands and answers no reads"
                        : "other callbacks may have to wait",
                applier.calls().isIn(call.thread()) ? advice : "",
                call.thread().getName(),
                stackOf(call.thread()));
    }

    public static String stackOf(Thread thread) {
        StringJoiner lines = new StringJoiner("\n    at ", "\n    at ", "");
        StackTraceElement[] stack = thread.getStackTrace();
        for (int i = 0; i < Math.min(stack.length, MAX_FRAMES); i++) {
            lines.add(stack[i].toString());
        }
        return lines.toString();
    }
}
