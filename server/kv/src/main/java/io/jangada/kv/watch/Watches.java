package io.jangada.kv.watch;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.RowLog;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.mvcc.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of a store.
 *
 * <p>After each batch of commands, one thread looks up the keys of the new events among the watched ranges, and calls
 * the listeners of their watches. Applying commands does not wait for that, and a store without watches does no work.
 *
 * <p>Thread-safe. Closing the store does not call the listeners, so close the watches before.
 */
public final class Watches {
    /**
     * The limit for events, and for pairs of an event and a range, in one step. Beyond it, all listeners are called:
     * each watch finds its own events faster.
     */
    private static final int MAX_MATCHES = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private final Supplier<@Nullable View> states;
    private final Executor executor;
    final LongSupplier epochRevision;
    private final Map<Subscribers.Key, Subscribers> subscribers = new HashMap<>();
    private final RangeIndex index = new RangeIndex();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /** The number of steps that have begun. A poll during which it changes may have missed its listener. */
    private final AtomicLong wakeUps = new AtomicLong();

    final LongAdder delivered = new LongAdder();

    private volatile boolean active;

    /** The revision up to which the listeners were called. */
    private long published;

    private volatile @Nullable Throwable failure;

    /**
     * Creates the watches of a store.
     *
     * @param states provides a view of the store, which is closed after use; null if the store is closed
     * @param executor calls the listeners
     * @param epochRevision returns the first revision of the latest epoch, at the latest when a view has it
     */
    public Watches(Supplier<@Nullable View> states, Executor executor, LongSupplier epochRevision) {
        this.epochRevision = epochRevision;
        this.states = states;
        this.executor = executor;
    }

    /**
     * Starts a watch. Call {@link Watch#poll} for the first changes.
     *
     * @param key the key, or the start of a range
     * @param rangeEnd the end of the range as in a {@link io.jangada.kv.model.RangeRequest}
     * @param startRevision the first revision to deliver; 0 for changes from now on
     * @param previous whether events contain the versions that they replaced
     * @param listener is called on any thread when {@link Watch#poll} may return changes again; it must not block
     */
    public Watch open(Bytes key, Bytes rangeEnd, long startRevision, boolean previous, Runnable listener) {
        KeyRange range = KeyRange.of(key, rangeEnd);
        Watch watch;
        try (View view = state()) {
            long current = view.meta().revision();
            synchronized (this) {
                published = subscribers.isEmpty() ? current : published;
                active = true;
                Subscribers all = subscribers.computeIfAbsent(new Subscribers.Key(range, previous), wanted -> {
                    Subscribers added = new Subscribers(wanted);
                    index.add(added);
                    return added;
                });
                long next = startRevision <= 0 ? current + 1 : startRevision;
                watch = new Watch(this, all, listener, next, view.meta().compactRevision(), current);
                all.add(watch);
            }
        }
        return watch;
    }

    void remove(Watch watch) {
        synchronized (this) {
            Subscribers all = watch.subscribers();
            if (all.remove(watch)) {
                subscribers.remove(all.key());
                index.remove(all);
                active = !subscribers.isEmpty();
            }
        }
    }

    /** Returns the current state of the store, which must be closed soon. */
    View state() {
        View state = states.get();
        Throwable broken = failure;
        if (state == null || broken != null) {
            if (state != null) {
                state.close();
            }
            throw new IllegalStateException("the key-value store is closed or has failed", broken);
        }
        return state;
    }

    @Nullable
    View stateIfOpen() {
        View view = states.get();
        if (view != null && !view.hasIndex()) {
            view.close();
            return null;
        }
        return view;
    }

    /** Returns the number of open watches. */
    public synchronized long count() {
        return subscribers.values().stream().mapToLong(Subscribers::count).sum();
    }

    /** Returns the number of watches that have not caught up with the store. */
    public long slowCount() {
        try (View view = stateIfOpen()) {
            return view == null
                    ? 0
                    : all().stream().filter(watch -> watch.isSlow(view)).count();
        }
    }

    /** Returns the number of events that all watches have delivered. */
    public long deliveredEvents() {
        return delivered.sum();
    }

    long wakeUps() {
        return wakeUps.get();
    }

    /**
     * Moves each watch past the revisions without changes of its range. The store calls this before it removes events.
     *
     * @return the first revision that a watch has not delivered and can still get; {@link Long#MAX_VALUE} without one
     */
    public long skipToNextEvents() {
        long oldest = Long.MAX_VALUE;
        List<Watch> all = all();
        // The view is newer than these watches.
        try (View view = stateIfOpen()) {
            for (int i = 0; view != null && i < all.size(); i++) {
                oldest = Math.min(oldest, all.get(i).skipToNextEvent(view));
            }
        }
        return oldest;
    }

    /** Must be called after each batch of commands, when readers see its changes. Returns soon. */
    public void changed() {
        if (active && scheduled.compareAndSet(false, true)) {
            try {
                executor.execute(this::publish);
            } catch (RejectedExecutionException e) {
                LOG.debug("the key-value store is being closed; its watches get no more changes");
            }
        }
    }

    private void publish() {
        // Reset before the state is read, so that each later change schedules another publication.
        scheduled.set(false);
        try {
            callListeners();
        } catch (RuntimeException | Error e) {
            LOG.error("cannot read the changes for watches; all watches of this member end. Restart this member", e);
            failure = e;
            wakeUps.incrementAndGet();
            all().forEach(Watches::callListener);
        }
    }

    private synchronized List<Watch> all() {
        return subscribers.values().stream()
                .flatMap(all -> all.watches().stream())
                .toList();
    }

    private static void callListener(Watch watch) {
        try {
            watch.available();
        } catch (RuntimeException e) {
            LOG.error("the listener of a watch has failed; this watch may miss later changes", e);
        }
    }

    private void callListeners() {
        List<Watch> informed = List.of();
        try (View view = stateIfOpen()) {
            if (view != null) {
                wakeUps.incrementAndGet();
                informed = changedWatches(view);
            }
        }
        informed.forEach(Watches::callListener);
    }

    /** Returns the watches that may have new events in this view. */
    private synchronized List<Watch> changedWatches(View view) {
        long from = published + 1;
        published = view.meta().revision();
        RowLog log = view.index().log();
        long position = log.find(new Moment(from, 0));
        if (from < view.meta().compactRevision() || log.end() - position > MAX_MATCHES) {
            return all();
        }
        Set<Subscribers> changed = new LinkedHashSet<>();
        for (long matches = 0; position < log.end() && changed.size() < subscribers.size(); position++) {
            List<Subscribers> found = index.find(log.get(position).key());
            changed.addAll(found);
            matches += found.size();
            if (matches > MAX_MATCHES) {
                return all();
            }
        }
        List<Watch> informed = new ArrayList<>();
        changed.forEach(all -> informed.addAll(all.watches()));
        return informed;
    }
}
