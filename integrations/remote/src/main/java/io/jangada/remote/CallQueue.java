package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.OverloadedException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Starts calls in their order, at most {@code maxInFlight} at a time. Runs on the thread of the client. */
final class CallQueue {
    private final ClientContext client;
    private final Map<Call, Consumer<Call>> waiting = new LinkedHashMap<>();
    private int running;

    CallQueue(ClientContext client) {
        this.client = client;
    }

    void add(Call call, Consumer<Call> start) {
        if (waiting.isEmpty() && running < client.options().maxInFlight()) {
            run(call, start);
            return;
        }
        waiting.put(call, start);
        Future<?> timer = client.after(call.remainingNanos(), () -> {
            if (waiting.containsKey(call)) {
                expire(call);
            }
        });
        call.result.whenComplete((result, failure) -> {
            waiting.remove(call);
            timer.cancel(false);
        });
    }

    private static void expire(Call call) {
        call.fail(new OverloadedException("The request has waited for earlier ones for " + call.timeout.toMillis()
                + " ms. Send fewer requests, or raise maxInFlight or the timeout"));
    }

    private void run(Call call, Consumer<Call> start) {
        running++;
        call.result.whenComplete((result, failure) -> {
            running--;
            if (!waiting.isEmpty()) {
                Network.runUnlessClosed(client.loop(), this::runWaiting);
            }
        });
        start.accept(call);
    }

    private void runWaiting() {
        while (!waiting.isEmpty() && running < client.options().maxInFlight()) {
            Call next = waiting.keySet().iterator().next();
            if (next.remainingNanos() <= 0) {
                expire(next);
            } else {
                run(next, requireNonNull(waiting.remove(next)));
            }
        }
    }
}
