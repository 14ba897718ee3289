package io.jangada.remote;

import io.jangada.api.error.OverloadedException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Starts calls in their order, at most {@code maxInFlight} at a time. Runs on the thread of the client. */
final class CallQueue {
    private final ClientContext client;

    /** The calls that wait for earlier ones, with their timers. */
    private final Map<Call, Future<?>> waiting = new LinkedHashMap<>();

    private final Set<Call> running = new HashSet<>();

    CallQueue(ClientContext client) {
        this.client = client;
    }

    void add(Call call) {
        if (waiting.isEmpty() && hasRoom()) {
            run(call);
        } else {
            waiting.put(call, client.after(call.remainingNanos(), () -> expire(call)));
        }
    }

    /** Removes a call that has ended. */
    void remove(Call call) {
        stopWaiting(call);
        if (running.remove(call) && !waiting.isEmpty()) {
            client.execute(this::runWaiting);
        }
    }

    /** Returns the calls that have not ended. */
    List<Call> all() {
        return Stream.concat(running.stream(), waiting.keySet().stream()).toList();
    }

    private boolean hasRoom() {
        return running.size() < client.options().maxInFlight();
    }

    private void stopWaiting(Call call) {
        Future<?> timer = waiting.remove(call);
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private static void expire(Call call) {
        call.fail(new OverloadedException("The request has waited for earlier ones for " + call.timeout.toMillis()
                + " ms. Send fewer requests, or raise maxInFlight or the timeout"));
    }

    private void run(Call call) {
        running.add(call);
        call.start();
    }

    private void runWaiting() {
        while (!waiting.isEmpty() && hasRoom()) {
            Call next = waiting.keySet().iterator().next();
            if (next.remainingNanos() <= 0) {
                expire(next);
            } else {
                stopWaiting(next);
                run(next);
            }
        }
    }
}
