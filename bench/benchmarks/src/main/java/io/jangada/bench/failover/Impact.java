package io.jangada.bench.failover;

import io.jangada.bench.failover.FollowerClients.Call;
import java.util.Comparator;
import java.util.List;

/**
 * The effect of one event on the clients. All figures except the gap are those of the patient clients.
 *
 * @param gapMillis the longest time in which no request succeeded
 * @param latencyMillis the mean latency at the end of the event
 */
record Impact(double gapMillis, double longestMillis, double latencyMillis, long failed) {

    /**
     * Evaluates the requests that end after the start of an event. The latency is that from {@code lateNanos} to its
     * end.
     */
    static Impact of(List<Call> calls, long startNanos, long lateNanos, long endNanos) {
        List<Call> affected = calls.stream()
                .filter(call -> call.endNanos() > startNanos)
                .sorted(Comparator.comparingLong(Call::endNanos))
                .toList();
        // The clients stop after a success. A request that ends much later is slow, but shows no gap.
        long stopNanos = affected.stream()
                .filter(Call::succeeded)
                .max(Comparator.comparingLong(Call::startNanos))
                .orElseThrow()
                .endNanos();
        long gapNanos = 0;
        long previousNanos = startNanos;
        for (Call call : affected) {
            if (call.succeeded() && call.endNanos() <= stopNanos) {
                gapNanos = Math.max(gapNanos, call.endNanos() - previousNanos);
                previousNanos = call.endNanos();
            }
        }
        List<Call> patient = affected.stream().filter(Call::patient).toList();
        return new Impact(
                gapNanos / 1e6,
                patient.stream().mapToDouble(Call::millis).max().orElse(Double.NaN),
                patient.stream()
                        .filter(call -> call.endNanos() > lateNanos && call.startNanos() < endNanos)
                        .mapToDouble(Call::millis)
                        .average()
                        .orElse(Double.NaN),
                patient.stream().filter(call -> !call.succeeded()).count());
    }
}
