package io.jangada.kv.watch;

import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.EventReader;
import io.jangada.kv.mvcc.KeyRange;
import io.jangada.kv.mvcc.Meta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the changes of a store to its watches.
 *
 * <p>After each batch of commands, one thread reads the new changes from the store and adds them to the memory of the
 * ranges that contain them. Applying commands does not wait for that, and a store without watches does no work.
 *
 * <p>Thread-safe. Closing the store does not call the listeners, so close the watches before.
 */
public final class Watches {
    /** The distance from which on a slow watch reads from the store instead of memory. */
    private static final long MAX_DISTANCE_BYTES = 8 << 20;

    /** The limits of one step of a publication. After each step, watches that lag far behind leave the memory. */
    private static final long STEP_BYTES = 1 << 20;

    private static final int STEP_REVISIONS = 10_000;

    /**
     * The limit for pairs of a change and a range in one step. Without it, a change of many keys in many overlapping
     * ranges would need quadratic memory.
     */
    private static final int STEP_MATCHES = 100_000;

    /**
     * The pause after a publication, for each watch that gets changes. A change for many watches costs more than its
     * use by one, so the changes during the pause are sent together.
     */
    private static final long PAUSE_NANOS = 20_000;

    /** Shorter pauses do not merge enough to be worth a delay. */
    private static final long MIN_PAUSE_NANOS = 1_000_000;

    private static final long MAX_PAUSE_NANOS = 20_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private final Supplier<? extends @Nullable Snapshot> states;
    private final Executor executor;
    private final Map<Subscribers.Key, Subscribers> subscribers = new HashMap<>();
    private final RangeIndex index = new RangeIndex();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /** The number of subscribers that need the replaced versions. */
    private int withPrevious;

    private volatile boolean active;
    /** The thread that applied the last change. */
    private volatile @Nullable Thread applying;

    private volatile long published;
    private volatile @Nullable Throwable failure;

    /**
     * Creates an empty collection.
     *
     * @param states provides the current state of the store, which is closed after use; null if the store is closed
     * @param executor runs the publications
     */
    public Watches(Supplier<? extends @Nullable Snapshot> states, Executor executor) {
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
        boolean first;
        try (Snapshot state = state()) {
            synchronized (this) {
                long current = Meta.of(state).revision();
                first = subscribers.isEmpty();
                if (first) {
                    published = Math.max(published, current);
                    active = true;
                }
                Subscribers all = subscribers.computeIfAbsent(new Subscribers.Key(range, previous), wanted -> {
                    Subscribers added = new Subscribers(wanted);
                    index.add(added);
                    withPrevious += previous ? 1 : 0;
                    return added;
                });
                long next = startRevision <= 0 ? Math.max(current, published) + 1 : startRevision;
                watch = new Watch(this, all, listener, next, published);
                all.watches().add(watch);
            }
        }
        if (first) {
            // A change after the state above may have been applied before this collection was active.
            changed();
        }
        return watch;
    }

    void remove(Watch watch) {
        synchronized (this) {
            Subscribers all = watch.subscribers();
            if (all.watches().remove(watch) && all.watches().isEmpty()) {
                subscribers.remove(all.key());
                index.remove(all);
                withPrevious -= all.key().previous() ? 1 : 0;
                active = !subscribers.isEmpty();
            }
        }
    }

    /** Returns the current state of the store, which must be closed soon. */
    Snapshot state() {
        Snapshot state = states.get();
        Throwable broken = failure;
        if (state == null || broken != null) {
            if (state != null) {
                state.close();
            }
            throw new IllegalStateException("the key-value store is closed or has failed", broken);
        }
        return state;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Returns the revision up to which all changes are in the memory of their ranges. */
    long publishedRevision() {
        return published;
    }

    /** Must be called after each batch of commands, when readers see its changes. Returns soon. */
    public void changed() {
        if (active && scheduled.compareAndSet(false, true)) {
            applying = Thread.currentThread();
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
            boolean more = true;
            while (more) {
                more = publishStep();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("cannot read the changes for watches; all watches of this member end. Restart this member", e);
            failure = e;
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

    /** Publishes some of the new changes. Returns whether there are more. */
    private boolean publishStep() {
        List<Watch> informed = new ArrayList<>();
        boolean more = false;
        try (Snapshot state = states.get()) {
            if (state != null) {
                more = publishStep(state, informed);
            }
        }
        informed.forEach(Watches::callListener);
        long pause = Math.min(MAX_PAUSE_NANOS, informed.size() * PAUSE_NANOS);
        // In a store without threads of its own, the applying thread publishes, and commands would wait for it.
        if (!more && pause >= MIN_PAUSE_NANOS && Thread.currentThread() != applying) {
            LockSupport.parkNanos(this, pause);
        }
        return more;
    }

    private synchronized boolean publishStep(Snapshot state, List<Watch> informed) {
        Meta meta = Meta.of(state);
        long until = meta.revision();
        if (until <= published) {
            return false;
        }
        Set<Subscribers> changed = new LinkedHashSet<>();
        // The watches leave the memory before the revision is published, so that none counts as complete until there.
        if (meta.compactRevision() > published + 1) {
            // Some of the changes are compacted already. Each watch finds out whether it needs them.
            continueInStore(until, changed);
        } else {
            until = read(state, until, changed);
            for (Subscribers all : changed) {
                all.limitMemory(until, MAX_DISTANCE_BYTES);
            }
        }
        published = until;
        changed.forEach(all -> informed.addAll(all.watches()));
        return until < meta.revision();
    }

    /** Lets all watches read the changes up to this revision from the store. */
    private void continueInStore(long until, Set<Subscribers> changed) {
        for (Subscribers all : subscribers.values()) {
            all.discardRevision();
            all.leaveMemory(until);
            changed.add(all);
        }
    }

    /**
     * Adds new changes to the memory of their ranges.
     *
     * @param changed receives the ranges with changes
     * @return the revision up to which all changes were added, at most {@code until}
     */
    private long read(Snapshot state, long until, Set<Subscribers> changed) {
        long bytes = 0;
        long matches = 0;
        try (EventReader reader = new EventReader(state, published + 1, index::contains, withPrevious > 0)) {
            long revision = reader.nextRevision();
            for (int revisions = 1; revision != 0; revisions++) {
                Set<Subscribers> now = new LinkedHashSet<>();
                List<WatchEvent> events = reader.read();
                long maxMatches = matches + STEP_MATCHES + 2L * (events.size() + subscribers.size());
                for (WatchEvent event : events) {
                    bytes += event.sizeBytes();
                    matches += collect(event, now);
                    if (matches > maxMatches) {
                        continueInStore(revision, changed);
                        return revision;
                    }
                }
                for (Subscribers all : now) {
                    all.endRevision(revision);
                }
                changed.addAll(now);
                if (bytes >= STEP_BYTES || matches >= STEP_MATCHES || revisions == STEP_REVISIONS) {
                    return revision;
                }
                revision = reader.nextRevision();
            }
        }
        return until;
    }

    /** Passes a change to the ranges that contain it, adds them to the set, and returns their number. */
    private int collect(WatchEvent event, Set<Subscribers> changed) {
        List<Subscribers> found = index.find(event.kv().key());
        for (Subscribers all : found) {
            all.collect(event);
            changed.add(all);
        }
        return found.size();
    }
}
