package io.jangada.kv.watch;

import io.jangada.kv.index.EventSearch;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowLog;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.mvcc.HistoryHolds;
import io.jangada.kv.mvcc.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A position in the changes of one range. It delivers each change once, in order, starting at any revision that is not
 * compacted.
 *
 * <p>A watch holds no changes: each poll finds them in the index and reads their values. So a slow receiver costs no
 * memory. A watch ends as compacted if the store has removed a change that it needs. As in etcd, the events of the
 * compact revision lack the versions that they have replaced.
 *
 * <p>One thread at a time may poll.
 */
public final class Watch implements AutoCloseable {
    /** The number of events that one search returns at most. */
    private static final int MAX_EVENTS = 2_048;
    /** The values of a watch that lags by more events of the store may have to come from the disk. */
    private static final int RECENT_EVENTS = 2_048;
    /** A watch is slow if more events wait for it. The buffer of a watch in etcd has as many responses. */
    private static final int SLOW_EVENTS = 128;

    private final Watches watches;
    private final Subscribers subscribers;
    private final Runnable listener;
    /** The compact revision when this watch was opened. It does not use earlier history, even if that still exists. */
    private final long oldestAtStart;

    private final long startRevision;
    /** The revision of the store when this watch was opened. */
    private final long openedAt;

    /** The point before the next event to deliver. */
    private Moment next;

    private boolean waiting;
    private boolean reading;
    private boolean closed;

    /** The next events of this watch in one view. If they are removed, {@code compactRevision} is not 0. */
    private record Pending(List<Row> rows, long compactRevision) {}

    Watch(Watches watches, Subscribers subscribers, Runnable listener, long next, long oldestAtStart, long openedAt) {
        this.watches = watches;
        this.subscribers = subscribers;
        this.listener = listener;
        this.startRevision = next;
        this.next = new Moment(next, 0);
        this.oldestAtStart = oldestAtStart;
        this.openedAt = openedAt;
    }

    Subscribers subscribers() {
        return subscribers;
    }

    /**
     * Returns the next changes. If the result is empty or {@link #isWaiting} is true after it, the listener of this
     * watch is called once when there may be further ones.
     *
     * @param maxBytes the size from which on no further revision is added
     * @throws IllegalStateException if the store is closed or has failed
     */
    public WatchBatch poll(long maxBytes) {
        WatchBatch first = pollPart(Math.max(1, maxBytes));
        if (!isInsideRevision()) {
            return first;
        }
        List<WatchEvent> events = new ArrayList<>(first.events());
        while (isInsideRevision()) {
            WatchBatch rest = pollPart(Long.MAX_VALUE);
            if (rest.events().isEmpty()) {
                return rest;
            }
            events.addAll(rest.events());
        }
        return new WatchBatch(events, 0);
    }

    /**
     * Returns the next changes like {@link #poll}, but in bounded memory: a large revision comes in several parts (see
     * {@link #isInsideRevision}). The result after a first part contains no later revision.
     *
     * @param maxBytes the size from which on no further event is added. With 0, the result has no events, and the
     *     listener is called at once if there are some
     */
    public WatchBatch pollPart(long maxBytes) {
        WatchBatch batch = null;
        while (batch == null) {
            long wakeUps = watches.wakeUps();
            try (View view = isClosed() ? null : watches.state()) {
                batch = view == null
                        ? WatchBatch.EMPTY
                        : withHistory(view, oldest -> poll(view, oldest, maxBytes, wakeUps));
            } catch (RuntimeException e) {
                // The position has moved past the events that could not be read.
                close();
                throw e;
            }
        }
        watches.delivered.add(batch.events().size());
        if (batch.compactRevision() != 0) {
            close();
        }
        return batch;
    }

    /** Runs an action while the history of this watch stays. It gets the oldest revision that it may read. */
    private <T extends @Nullable Object> T withHistory(View view, LongFunction<T> action) {
        long wanted = Math.max(oldestAtStart, nextRevision() - 1);
        if (wanted >= view.meta().compactRevision()) {
            return action.apply(Math.max(oldestAtStart, view.meta().compactRevision()));
        }
        HistoryHolds holds = view.holds();
        while (!holds.tryHold(wanted)) {
            wanted = holds.oldest();
        }
        try {
            return action.apply(wanted);
        } finally {
            holds.release(wanted);
        }
    }

    /** Returns null if the view is too old to wait for the next change. */
    private @Nullable WatchBatch poll(View view, long oldest, long maxBytes, long wakeUps) {
        List<Row> rows;
        Subscribers.Run shared;
        synchronized (this) {
            Pending pending = pending(view, oldest, MAX_EVENTS);
            rows = pending.rows();
            waiting = rows.isEmpty();
            if (pending.compactRevision() != 0) {
                return new WatchBatch(List.of(), pending.compactRevision());
            } else if (rows.isEmpty()) {
                return wakeUps == watches.wakeUps() ? WatchBatch.EMPTY : null;
            }
            rows = rows.subList(0, countFor(rows, maxBytes));
            shared = rows.isEmpty() ? null : subscribers.startOf(rows, oldest);
            rows = shared == null ? rows : shared.rows();
            if (!rows.isEmpty()) {
                next = pointAfter(view, rows.get(rows.size() - 1));
                reading = true;
                waiting = pending(view, oldest, 1).rows().isEmpty() && wakeUps == watches.wakeUps();
            }
        }
        if (rows.isEmpty()) {
            listener.run();
            return WatchBatch.EMPTY;
        }
        WatchBatch batch = (shared == null ? subscribers.read(view, rows, oldest) : shared).batch();
        synchronized (this) {
            reading = false;
        }
        return batch;
    }

    private Pending pending(View view, long oldest, int limit) {
        // The client of an earlier watch can have seen lost changes, even if the range has no events in this history.
        long epoch = watches.epochRevision.getAsLong();
        if (next.revision() < oldest || (next.revision() < epoch && view.meta().compactRevision() >= epoch)) {
            return new Pending(List.of(), Math.max(oldest, view.meta().compactRevision()));
        }
        return new Pending(EventSearch.next(view.index(), subscribers.range(), next, limit), 0);
    }

    /** Returns how many of these events belong into one batch. It ends after a complete revision if it can. */
    private int countFor(List<Row> rows, long maxBytes) {
        int count = 0;
        int complete = 0;
        for (long bytes = 0; count < rows.size() && bytes < maxBytes; ) {
            bytes += subscribers.sizeOf(rows.get(count++));
            if (count < rows.size()
                    && rows.get(count).mod() != rows.get(count - 1).mod()) {
                complete = count;
                if (next.sub() != 0) {
                    break;
                }
            }
        }
        return complete > 0 && (count < rows.size() || count == MAX_EVENTS) ? complete : count;
    }

    /** Returns the start of the next revision, or the next event of the range if it has the same revision. */
    private Moment pointAfter(View view, Row last) {
        return restOfRevision(view, last, 1).isEmpty()
                ? Moment.after(last.mod())
                : new Moment(last.mod(), last.sub() + 1);
    }

    /** Returns some of the next events of the range that have the same revision as this one. */
    private List<Row> restOfRevision(View view, Row last, int limit) {
        Moment after = new Moment(last.mod(), last.sub() + 1);
        RowLog log = view.index().log();
        long position = log.find(after);
        if (position == log.end() || log.get(position).mod() != last.mod()) {
            return List.of();
        }
        return EventSearch.next(view.index(), subscribers.range(), after, limit).stream()
                .takeWhile(row -> row.mod() == last.mod())
                .toList();
    }

    /**
     * Returns the memory of the events that the next poll would return, by {@link WatchEvent#sizeBytes}. It reads no
     * value. A later poll with the result as its limit returns no more than these events.
     *
     * @param wholeRevisions true for {@link #poll}, false for {@link #pollPart}
     */
    public long pendingBytes(long maxBytes, boolean wholeRevisions) {
        try (View view = watches.state()) {
            return withHistory(view, oldest -> pendingBytes(view, oldest, maxBytes, wholeRevisions));
        }
    }

    private long pendingBytes(View view, long oldest, long maxBytes, boolean wholeRevisions) {
        List<Row> rows;
        synchronized (this) {
            rows = pending(view, oldest, MAX_EVENTS).rows();
            rows = rows.subList(0, countFor(rows, maxBytes));
        }
        long bytes = 0;
        while (!rows.isEmpty()) {
            for (Row row : rows) {
                bytes += subscribers.sizeOf(row);
            }
            rows = wholeRevisions ? restOfRevision(view, rows.get(rows.size() - 1), MAX_EVENTS) : List.of();
        }
        return bytes;
    }

    /** The size of an event in some encoding. */
    @FunctionalInterface
    public interface EventSize {
        /** Returns the size of the event if its two empty values had these lengths. */
        long of(WatchEvent withoutValues, int valueBytes, int previousValueBytes);
    }

    /** Returns the total size of the events of the next revision that has some. It reads no value. */
    public long revisionBytes(EventSize size) {
        try (View view = watches.state()) {
            return withHistory(view, oldest -> {
                long bytes = 0;
                for (List<Row> rows = firstPending(view, oldest);
                        !rows.isEmpty();
                        rows = restOfRevision(view, rows.get(rows.size() - 1), MAX_EVENTS)) {
                    for (Row row : rows) {
                        bytes += subscribers.measure(row, oldest, size);
                    }
                }
                return bytes;
            });
        }
    }

    private synchronized List<Row> firstPending(View view, long oldest) {
        return pending(view, oldest, 1).rows();
    }

    /** Returns whether the last poll has left no changes, and the listener has not been called since. */
    public synchronized boolean isWaiting() {
        return waiting;
    }

    /** Returns whether the last result of {@link #pollPart} has ended before the last event of its revision. */
    public synchronized boolean isInsideRevision() {
        return next.sub() != 0 && !closed;
    }

    /** Returns the number of open watches with the same range and the same choice of previous versions. */
    public int watchesOfRange() {
        return subscribers.count();
    }

    /** Returns the revision at which this watch has started. */
    public long startRevision() {
        return startRevision;
    }

    /** Returns the first revision that was not delivered yet. It moves past revisions without changes of the range. */
    public synchronized long nextRevision() {
        return next.revision();
    }

    /** Returns whether this watch lags so far that the next poll may have to wait for the disk. */
    public boolean readsStore() {
        try (View view = watches.state()) {
            long old = lastOldRevision(view);
            return nextRevision() <= old && (lagsFar(view) || skipToNextEvent(view) <= old);
        }
    }

    /** Returns whether this watch still delivers the changes before it was opened, or has fallen behind since. */
    synchronized boolean isSlow(View view) {
        int tolerated = next.revision() <= openedAt ? 0 : SLOW_EVENTS;
        return !waiting && EventSearch.hasMoreThan(view.index(), subscribers.range(), next, tolerated);
    }

    /** Returns the last revision with events that are not recent; 0 if there is none. */
    private static long lastOldRevision(View view) {
        RowLog log = view.index().log();
        long recent = log.end() - RECENT_EVENTS;
        return recent > log.start() ? log.get(recent).mod() : 0;
    }

    /** Returns true only if an event waits that is not recent. Otherwise, the search for the next event is short. */
    private synchronized boolean lagsFar(View view) {
        // Inside a revision, the count would visit all its delivered keys again for each part.
        return next.revision() <= lastOldRevision(view)
                && (next.sub() != 0 || EventSearch.hasMoreThan(view.index(), subscribers.range(), next, RECENT_EVENTS));
    }

    /**
     * Returns a revision up to which this watch has delivered all changes; 0 if it has not delivered all that the store
     * has. The changes until the start of a watch count as delivered.
     */
    public long completeUntil() {
        try (View view = watches.stateIfOpen()) {
            return view != null && !lagsFar(view) && skipToNextEvent(view) == Long.MAX_VALUE && isIdleAfter(view)
                    ? view.meta().revision()
                    : 0;
        }
    }

    private synchronized boolean isIdleAfter(View view) {
        return !closed && !reading && next.revision() > view.meta().revision();
    }

    /**
     * Moves past the revisions without changes of the range, so that their compaction does not end this watch.
     *
     * @return the revision of the next change; {@link Long#MAX_VALUE} if there is none, or if it is removed
     */
    long skipToNextEvent(View view) {
        return withHistory(view, oldest -> skipToNextEvent(view, oldest));
    }

    private synchronized long skipToNextEvent(View view, long oldest) {
        Pending pending = pending(view, oldest, 1);
        if (pending.compactRevision() != 0) {
            return Long.MAX_VALUE;
        }
        List<Row> rows = pending.rows();
        long revision =
                rows.isEmpty() ? view.meta().revision() + 1 : rows.get(0).mod();
        if (revision > next.revision()) {
            next = new Moment(revision, 0);
        }
        return rows.isEmpty() ? Long.MAX_VALUE : revision;
    }

    /** Calls the listener if the last poll has left no changes. */
    void available() {
        synchronized (this) {
            if (!waiting || closed) {
                return;
            }
            waiting = false;
        }
        listener.run();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Ends the watch. Further polls return nothing. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        watches.remove(this);
    }
}
