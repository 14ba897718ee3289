package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Leadership;
import io.jangada.api.Observation;
import io.jangada.objects.json.JsonIn;
import io.jangada.objects.json.JsonOut;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the backlog to the listener while this node leads, and removes the delivered events with a command. All steps
 * run on one executor.
 */
final class EventDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final int BATCH_EVENTS = 4_096;

    /** Limits the work that the next leader repeats. */
    private static final long BATCH_NANOS = 200_000_000;

    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final int MAX_DOUBLINGS = 5;

    /** The thread that runs the listener at the moment, or null. */
    volatile @Nullable Thread caller;

    volatile BooleanSupplier permitted = () -> true;

    private final ObjectMember<?> member;
    private final OutboxListener<Object> listener;
    private final Executor executor;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile @Nullable Leadership<?> leadership;
    private volatile boolean stopped;
    private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);
    private int failures;

    EventDelivery(ObjectMember<?> member, OutboxListener<Object> listener, Executor executor) {
        this.member = member;
        this.listener = listener;
        this.executor = executor;
    }

    void start() {
        member.machine.onEvents = this::wake;
        Observation unused = member.node.whileLeading(term -> {
            leadership = term;
            wake();
        });
    }

    /** Starts no further call. The future ends when the delivered events are removed. */
    CompletableFuture<?> stop() {
        stopped = true;
        return round;
    }

    private void wake() {
        Leadership<?> term = leadership;
        if (term != null && isActive(term) && member.machine.events.bytes() > 0 && busy.compareAndSet(false, true)) {
            // The read is linearizable, so that a deposed leader starts no further batch.
            round = (member.gate.isSettled() ? CompletableFuture.completedFuture(null) : member.gate.attempt())
                    .thenCompose(settled -> member.node.read(() -> member.machine.events.oldest(BATCH_EVENTS)))
                    .thenComposeAsync(batch -> deliver(batch, term), executor);
            round.whenCompleteAsync(
                    (done, failure) -> {
                        long pauseNanos = failure == null && failures == 0 && done != null
                                ? 0
                                : MIN_PAUSE_NANOS << Math.min(failures, MAX_DOUBLINGS);
                        member.clock.after(pauseNanos, () -> {
                            busy.set(false);
                            wake();
                        });
                    },
                    executor);
        }
    }

    private boolean isActive(Leadership<?> term) {
        return term.isActive() && !stopped;
    }

    private CompletableFuture<?> deliver(List<Map.Entry<Long, byte[]>> batch, Leadership<?> term) {
        long startNanos = member.clock.nanoTime();
        long delivered = 0;
        for (Map.Entry<Long, byte[]> event : batch) {
            if (!isActive(term)
                    || member.clock.nanoTime() - startNanos > BATCH_NANOS
                    || !call(event.getKey(), event.getValue())) {
                break;
            }
            delivered = event.getKey();
        }
        return delivered == 0
                ? CompletableFuture.completedFuture(null)
                : member.ownSession.submit(RequestCodec.ofText(RequestCodec.DELIVERED, Long.toString(delivered)));
    }

    private boolean call(long id, byte[] event) {
        caller = Thread.currentThread();
        try {
            if (!permitted.getAsBoolean()) {
                return false;
            }
            listener.onEvent(
                    id,
                    requireNonNull(
                            JsonIn.read(member.machine.model.events, event, 0, JsonOut.Mode.RESULT, JsonOut.ALL)));
            failures = 0;
            return true;
        } catch (Throwable e) {
            if (Integer.bitCount(++failures) == 1 && !stopped) {
                LOG.warn(
                        "The listener has failed {} times on event {}. Later events wait until it succeeds",
                        failures,
                        id,
                        e);
            }
            return false;
        } finally {
            caller = null;
        }
    }
}
