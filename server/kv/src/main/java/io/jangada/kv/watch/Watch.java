package io.jangada.kv.watch;

import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.EventReader;
import io.jangada.kv.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;

/**
 * A position in the changes of one range. It delivers each change once, in order, starting at any revision that is not
 * compacted.
 *
 * <p>Recent changes come from memory, earlier ones from the store. A watch that lags far behind leaves the memory and
 * continues in the store, so a slow receiver costs bounded memory.
 *
 * <p>One thread at a time may call {@link #poll}.
 */
public final class Watch implements AutoCloseable {
    /**
     * The number of revisions that are read from one state of the store, whether they change the range or not. The disk
     * keeps the data of a state until it is closed.
     */
    private static final int MAX_REVISIONS_READ = 10_000;

    private final Watches watches;
    private final Subscribers subscribers;
    private final Runnable listener;

    /** The next revision to deliver. Revisions from here to that of the next element may not change the range. */
    private long next;
    /** The last revision that must be read from the store; the changes after it follow {@code delivered}. */
    private long storedUntil;

    private History.Element delivered;
    private boolean waiting;
    private boolean closed;

    Watch(Watches watches, Subscribers subscribers, Runnable listener, long next, long storedUntil) {
        this.watches = watches;
        this.subscribers = subscribers;
        this.listener = listener;
        this.next = next;
        this.storedUntil = storedUntil;
        this.delivered = subscribers.history().last();
    }

    Subscribers subscribers() {
        return subscribers;
    }

    /**
     * Returns the next changes. If there are none yet, the result is empty, and the listener of this watch is called
     * once when there may be some.
     *
     * @param maxBytes the size from which on no further revision is added
     * @throws IllegalStateException if the store is closed or has failed
     */
    public WatchBatch poll(long maxBytes) {
        while (true) {
            long from;
            long until;
            synchronized (this) {
                if (closed) {
                    return WatchBatch.EMPTY;
                }
                from = next;
                until = storedUntil;
                if (from > until && !watches.hasFailed()) {
                    return pollMemory(maxBytes);
                }
            }
            WatchBatch batch = pollStore(from, until, maxBytes);
            if (!batch.events().isEmpty() || batch.compactRevision() != 0) {
                return batch;
            }
        }
    }

    private WatchBatch pollMemory(long maxBytes) {
        History.Element following = delivered.next();
        while (following != null && following.revision < next) {
            delivered = following;
            following = following.next();
        }
        waiting = following == null;
        if (following == null) {
            return WatchBatch.EMPTY;
        }
        History.Run run = subscribers.history().from(following, maxBytes);
        delivered = run.last();
        next = delivered.revision + 1;
        return run.batch();
    }

    /** Reads some changes of these revisions and moves the position after them. */
    private WatchBatch pollStore(long from, long until, long maxBytes) {
        List<WatchEvent> events = new ArrayList<>();
        long position = until + 1;
        try (Snapshot state = watches.state()) {
            long compactRevision = Meta.of(state).compactRevision();
            if (from < compactRevision) {
                close();
                return new WatchBatch(List.of(), compactRevision);
            }
            try (EventReader reader = new EventReader(
                    state,
                    from,
                    subscribers.range()::contains,
                    subscribers.key().previous())) {
                long bytes = 0;
                int revisions = 0;
                for (long revision = reader.nextRevision();
                        revision != 0 && revision <= until;
                        revision = reader.nextRevision()) {
                    if (bytes >= maxBytes || revisions == MAX_REVISIONS_READ) {
                        position = revision;
                        break;
                    }
                    for (WatchEvent event : reader.read()) {
                        events.add(event);
                        bytes += event.sizeBytes();
                    }
                    revisions++;
                }
            }
        }
        synchronized (this) {
            next = position;
        }
        return new WatchBatch(events, 0);
    }

    /** Returns the first revision that was not delivered yet. */
    public synchronized long nextRevision() {
        return next;
    }

    /** Returns whether the next call of {@link #poll} reads from the disk. */
    public synchronized boolean readsStore() {
        return next <= storedUntil;
    }

    /**
     * Returns a revision up to which this watch has delivered all changes; 0 if it has not delivered all that the store
     * has. The changes until the start of a watch count as delivered.
     */
    public synchronized long completeUntil() {
        // The order matters: a change is added to the memory before the revision is published.
        long revision = watches.publishedRevision();
        return !closed && next > storedUntil && delivered.next() == null ? revision : 0;
    }

    /** Returns the size of the changes in memory that this watch has not delivered. */
    synchronized long distanceTo(History.Element last) {
        return last.position - delivered.position;
    }

    /** Continues in the store up to this revision, and then in memory after the last element. */
    synchronized void leaveMemory(History.Element last, long revision) {
        if (next > storedUntil) {
            // Skip the revisions without changes of the range, because they may be compacted.
            History.Element following = delivered.next();
            next = Math.max(next, following == null ? watches.publishedRevision() + 1 : following.revision);
        }
        delivered = last;
        storedUntil = revision;
    }

    /** Calls the listener if the last call of {@link #poll} found nothing. */
    void available() {
        synchronized (this) {
            if (!waiting || closed) {
                return;
            }
            waiting = false;
        }
        listener.run();
    }

    /** Ends the watch. Further calls of {@link #poll} return nothing. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        watches.remove(this);
    }
}
