package io.jangada.objects.outcome;

import io.jangada.api.Leadership;
import io.jangada.api.RaftNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the events to the listener while this node leads, and removes the delivered ones. Thread-safe. */
public final class EventPump {
    private static final Logger LOG = LoggerFactory.getLogger(EventPump.class);

    /** Limit the work that the next leader repeats. */
    private static final long BATCH_NANOS = 200_000_000;

    private static final int BATCH_EVENTS = 4_096;
    private static final int MOVED_EVENTS = 100;
    private static final long MIN_PAUSE_NANOS = 100_000_000;
    private static final int MAX_DOUBLINGS = 5;

    /** The code of the user. */
    public interface Receiver {
        /** Handles an event, or returns false if events have to wait. */
        boolean receive(long id, byte[] event, TableSet data) throws Exception;

        /** Returns whether this release has a listener for the class of an event. */
        boolean knows(byte[] event);
    }

    private final RaftNode<?> node;
    private final OutcomeMachine machine;
    private final Receiver receiver;
    private final Predicate<TableSet> accepts;
    private final Surroundings surroundings;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile @Nullable Leadership<?> leadership;
    private volatile @Nullable Thread caller;
    private volatile boolean stopped;
    private volatile CompletableFuture<?> round = CompletableFuture.completedFuture(null);

    /** The latest events that were set aside, if this release knows none of them. They need no further round. */
    private volatile RowMap unknownAside = RowMap.EMPTY;

    /** Only the current round uses it. */
    private int failures;

    /** @param accepts tests whether the events that belong to some data can be read */
    public EventPump(
            RaftNode<?> node,
            OutcomeMachine machine,
            Receiver receiver,
            Predicate<TableSet> accepts,
            Surroundings surroundings) {
        this.node = node;
        this.machine = machine;
        this.receiver = receiver;
        this.accepts = accepts;
        this.surroundings = surroundings;
        machine.onChange(this::wake);
    }

    /** Delivers events during this term. */
    public void lead(Leadership<?> term) {
        leadership = term;
        // A follower would hold these events in addition to two states while it installs a snapshot.
        term.ended().thenRun(() -> unknownAside = RowMap.EMPTY);
        wake();
    }

    /** Starts no further call. The future ends when the delivered events are removed. */
    public CompletableFuture<?> stop() {
        stopped = true;
        return round;
    }

    /** Returns whether the current thread runs the listener. */
    public boolean isInListener() {
        return Thread.currentThread().equals(caller);
    }

    private void wake() {
        Leadership<?> term = leadership;
        if (term != null
                && isActive(term)
                && (machine.version().events().bytes() > 0 || hasNewAside(machine.version()))
                && busy.compareAndSet(false, true)) {
            CompletableFuture<@Nullable Object> ended = new CompletableFuture<>();
            round = ended;
            // The read is linearizable, so that a deposed leader starts no further batch.
            node.read(machine::version)
                    .thenComposeAsync(version -> round(version, term), surroundings.threads())
                    .whenComplete((removed, failure) -> {
                        ended.complete(null);
                        long pauseNanos = removed != null && failures == 0
                                ? 0
                                : MIN_PAUSE_NANOS << Math.min(failures, MAX_DOUBLINGS);
                        surroundings.clock().after(pauseNanos, () -> {
                            busy.set(false);
                            wake();
                        });
                    });
        }
    }

    private boolean isActive(Leadership<?> term) {
        return term.isActive() && !stopped;
    }

    private boolean hasNewAside(ObjectVersion version) {
        return version.aside().bytes() > 0 && !version.aside().equals(unknownAside);
    }

    /** Release 0.7.0 sets events of an unknown class aside. They return to the queue as soon as a leader knows it. */
    private CompletableFuture<?> round(ObjectVersion version, Leadership<?> term) {
        if (!accepts.test(version.data())) {
            return CompletableFuture.completedFuture(null);
        }
        if (hasNewAside(version)) {
            long[] ids = version.aside().rows().entrySet().stream()
                    .filter(event -> receiver.knows(event.getValue()))
                    .limit(MOVED_EVENTS)
                    .mapToLong(event -> RowMap.numberOf(event.getKey()))
                    .toArray();
            if (ids.length > 0) {
                return node.groupTime()
                        .thenApply(now -> LongStream.concat(LongStream.of(now.toEpochMilli()), LongStream.of(ids)))
                        .thenCompose(all -> term.propose(OutcomeMachine.numbered(OutcomeMachine.BACK, all.toArray())));
            }
        }
        unknownAside = version.aside();
        return deliver(version.events(), term);
    }

    private CompletableFuture<?> deliver(RowMap events, Leadership<?> term) {
        long startNanos = surroundings.clock().nanoTime();
        long delivered = 0;
        int count = 0;
        for (Map.Entry<String, byte[]> event : events.rows().entrySet()) {
            long id = RowMap.numberOf(event.getKey());
            if (!isActive(term)
                    || ++count > BATCH_EVENTS
                    || surroundings.clock().nanoTime() - startNanos > BATCH_NANOS
                    || !machine.version().events.has(id)
                    || !call(id, event.getValue())) {
                break;
            }
            delivered = id;
        }
        return delivered == 0
                ? CompletableFuture.completedFuture(null)
                : term.propose(OutcomeMachine.numbered(OutcomeMachine.DELIVERED, delivered));
    }

    private boolean call(long id, byte[] event) {
        caller = Thread.currentThread();
        try {
            if (!receiver.knows(event)) {
                throw new IllegalStateException("This release has no listener for its class. Deploy one that has");
            }
            boolean received = receiver.receive(id, event, machine.version().data());
            failures = 0;
            return received;
        } catch (Throwable e) {
            if (Integer.bitCount(++failures) == 1 && !stopped) {
                LOG.warn(
                        "Event {} has failed {} times. Later events wait until it succeeds, or until you remove it with"
                                + " Replicated.dropEvent",
                        id,
                        failures,
                        e);
            }
            return false;
        } finally {
            caller = null;
        }
    }
}
