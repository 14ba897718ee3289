package io.jangada.server.api;

import io.jangada.server.api.call.Backend;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the watches of one stream that continue after a revision that a restore has lost. Such a watch starts in the
 * future, and would skip all changes until then. Used on the event loop of the connection.
 *
 * <p>A watch can also seem to start in the future because this member lags. So the check follows a read barrier.
 */
final class LostRevisionCheck {
    /** etcd permits watches from the future, so the check ends when the clients have had time to return. */
    private static final Duration PERIOD = Duration.ofDays(7);

    private static final long RETRY_MILLIS = 100;

    private final Backend backend;
    private final ScheduledExecutorService eventLoop;
    private final Consumer<ClientWatch> whenLost;
    private final Set<ClientWatch> unchecked = new LinkedHashSet<>();
    private boolean waiting;

    /** @param whenLost gets each watch that continues after a lost revision */
    LostRevisionCheck(Backend backend, ScheduledExecutorService eventLoop, Consumer<ClientWatch> whenLost) {
        this.backend = backend;
        this.eventLoop = eventLoop;
        this.whenLost = whenLost;
    }

    /** Checks a new watch. */
    void add(ClientWatch watch) {
        if (startsInFuture(watch) && Instant.now().isBefore(backend.restoredAt().plus(PERIOD))) {
            unchecked.add(watch);
            if (!waiting) {
                check();
            }
        }
    }

    void remove(ClientWatch watch) {
        unchecked.remove(watch);
    }

    void clear() {
        unchecked.clear();
    }

    private boolean startsInFuture(ClientWatch watch) {
        return watch.position().startRevision() > backend.store().revision() + 1;
    }

    private void check() {
        waiting = !unchecked.isEmpty();
        if (waiting) {
            // The barrier proves nothing for watches that arrive after its start.
            List<ClientWatch> covered = List.copyOf(unchecked);
            long deadlineNanos =
                    backend.requests().deadlineAfter(backend.limits().requestTimeout());
            backend.requests()
                    .readBarrier(deadlineNanos, eventLoop)
                    .whenCompleteAsync((index, failure) -> barrierEnded(covered, failure == null), eventLoop);
        }
    }

    private void barrierEnded(List<ClientWatch> covered, boolean isCurrent) {
        if (!isCurrent) {
            eventLoop.schedule(this::check, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        for (ClientWatch watch : covered) {
            if (unchecked.remove(watch) && startsInFuture(watch)) {
                whenLost.accept(watch);
            }
        }
        check();
    }
}
