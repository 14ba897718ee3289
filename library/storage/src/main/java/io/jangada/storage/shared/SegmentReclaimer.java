package io.jangada.storage.shared;

import io.jangada.core.model.Entry;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.index.RecordPlace;
import io.jangada.storage.log.LogFiles;
import io.jangada.storage.log.LogHead;
import io.jangada.storage.log.LogReader;
import io.jangada.storage.segment.SegmentRemover;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the oldest segments of a shared log when no group needs them. If the log is more than twice as large as its
 * entries, copies the remaining entries of the oldest segment to the end, so that an idle group cannot keep it.
 *
 * <p>Not thread-safe, except for the counters.
 */
final class SegmentReclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentReclaimer.class);
    /** Each record that is read counts at least this much, which limits the reads of one sync. */
    private static final int MIN_READ_BYTES = 256;

    /** Appends a record with copies of entries. */
    interface Copier {
        /** Returns null if the disk is full. */
        @Nullable
        RecordPlace append(ReplicaLog replica, List<Entry> entries) throws IOException;
    }

    private record Move(ReplicaLog replica, long firstIndex, int count, RecordPlace place) {}

    final LogBudget logBudget;
    private final LogFiles files;
    private final SegmentRemover remover;
    private final LogReader reader;
    /** The length of each segment, by number. */
    private final TreeMap<Long, Long> sizes;
    /** The replicas that may still have entries in the segment {@link #oldest}, while it is being emptied. */
    private final Deque<ReplicaLog> holders = new ArrayDeque<>();
    /** The copies in the current write. The indexes change only when they are durable. */
    private final List<Move> moves = new ArrayList<>();

    private final AtomicLong segmentBytes = new AtomicLong();
    private final AtomicLong movedRecords = new AtomicLong();
    private final AtomicLong removedSegments = new AtomicLong();
    private PassRetries retries = new PassRetries();
    private long oldest;
    /** The last entry of the first holder that the current pass has copied or skipped. */
    private long after;

    private long budget;
    private boolean checkNeeded = true;
    private boolean emptied;
    /** True if a segment stays only because the later ones have fewer than two complete tables. */
    private boolean needsTable;

    SegmentReclaimer(LogFiles files, SegmentRemover remover, LogReader reader, Map<Long, Long> segments) {
        this.files = files;
        this.logBudget = new LogBudget(files);
        this.remover = remover;
        this.reader = reader;
        this.sizes = new TreeMap<>(segments);
        segments.values().forEach(segmentBytes::addAndGet);
    }

    long segmentBytes() {
        return segmentBytes.get();
    }

    long movedRecords() {
        return movedRecords.get();
    }

    long removedSegments() {
        return removedSegments.get();
    }

    /** Adds the segment in which the log continues. */
    void add(SegmentHeader header) {
        sizes.put(header.number(), header.capacity());
        segmentBytes.addAndGet(header.capacity());
        checkNeeded = true;
    }

    /** Records that the groups may need fewer segments. */
    void requestCheck() {
        checkNeeded = true;
    }

    /** Returns whether entries can be copied from a segment up to this one. */
    boolean hasCopiesUpTo(long segment) {
        return !holders.isEmpty() && oldest <= segment;
    }

    /** Returns whether a complete table would let a segment be removed. */
    boolean needsTable() {
        return needsTable;
    }

    /** Returns whether {@link #removeUnneeded} has anything to do. */
    boolean hasRemovals() {
        return checkNeeded || remover.hasWaiting();
    }

    /** Permits the next pass over a segment with failed reads, if it is due. Otherwise returns its time. */
    long retryIfDue(long nowNanos) {
        if (!holders.isEmpty() || !retries.mustPause()) {
            return Long.MAX_VALUE;
        }
        long atNanos = retries.resumeIfDue(nowNanos);
        checkNeeded |= !retries.mustPause();
        return atNanos;
    }

    /**
     * Copies entries of the oldest segment, if that is being emptied. The next call must be {@link #afterSync}.
     *
     * @param maxBytes the limit, which the last record can exceed
     */
    void copyOldRecords(long maxBytes, Copier copier) throws IOException {
        budget = maxBytes;
        while (budget > 0 && !holders.isEmpty()) {
            ReplicaLog replica = holders.getFirst();
            LogIndex.Span span = replica.isRemoved() ? null : replica.index().firstSpanIn(oldest, after);
            if (span == null) {
                holders.removeFirst();
                emptied = holders.isEmpty();
                after = 0;
            } else {
                after = copyStartOf(span, replica, copier);
            }
        }
    }

    /** Copies the first entries of a span to one record, unless they are unreadable. Returns the last one. */
    private long copyStartOf(LogIndex.Span span, ReplicaLog replica, Copier copier) throws IOException {
        long first = span.firstIndex();
        List<Entry> entries = new ArrayList<>();
        try {
            collect(span, replica.index(), entries);
        } catch (IOException e) {
            // This does not affect the new records, so the log continues.
            if (entries.isEmpty()) {
                return skip(span, replica, e);
            }
        }
        RecordPlace place = copier.append(replica, entries);
        if (place == null) {
            budget = 0;
            return after;
        }
        moves.add(new Move(replica, first, entries.size(), place));
        movedRecords.incrementAndGet();
        return first + entries.size() - 1;
    }

    /** Leaves a span for the next pass, because a read error can be temporary. Returns the last skipped entry. */
    private long skip(LogIndex.Span span, ReplicaLog replica, IOException failure) {
        String problem = failure.toString();
        if (failure instanceof CorruptLogException damage) {
            problem = damage.file() + " in " + files.disk().location() + " is damaged at offset " + damage.offset();
            replica.setDamaged();
        }
        if (retries.fail()) {
            LOG.warn(
                    "cannot read old entries of group {}: {}. The shared log grows and tries again. Check the disk;"
                            + " if the damage stays, restart the group, so that it fetches the entries",
                    replica.group(),
                    problem);
        }
        return span.lastIndex(); // an index can move only the start of a span
    }

    /** Reads whole records from the start of a span, as long as their entries fit into one record. */
    private void collect(LogIndex.Span span, LogIndex index, List<Entry> into) throws IOException {
        long room = LogHead.bodyLimit(files.allocator().segmentBytes());
        while (span.firstIndex() + into.size() <= span.lastIndex() && budget > 0) {
            budget -= MIN_READ_BYTES;
            List<Entry> record = readRecord(index, span.firstIndex() + into.size());
            long bytes = record.stream().mapToLong(Entry::weight).sum();
            if (!into.isEmpty()
                    && (bytes > room || record.get(0).term() != into.get(0).term())) {
                return;
            }
            into.addAll(record);
            room -= bytes;
            budget -= Math.max(0, bytes - MIN_READ_BYTES);
        }
    }

    private List<Entry> readRecord(LogIndex index, long first) throws IOException {
        LogIndex.Location location = index.find(first, 0);
        try {
            return reader.read(index, first, location.lastIndex(), Integer.MAX_VALUE);
        } catch (CorruptLogException e) {
            files.allocator().neverReuse(Set.of(location.segment()));
            throw e;
        }
    }

    /** Reads all entries of a replica, which must be written, and returns those of its damaged records. */
    List<LogIndex.Span> damagedRecordsOf(ReplicaLog replica) throws IOException {
        LogIndex index = replica.index();
        List<LogIndex.Span> damaged = new ArrayList<>();
        long next = index.firstEntryFrom(1);
        while (next != Long.MAX_VALUE) {
            long last = index.find(next, 0).lastIndex();
            try {
                readRecord(index, next);
            } catch (CorruptLogException e) {
                damaged.add(new LogIndex.Span(next, last));
            }
            next = index.firstEntryFrom(last + 1);
        }
        return damaged;
    }

    /** Removes the segments that are not needed. All records must be durable. */
    void afterSync(TablePlan tables, SegmentHeader current) throws IOException {
        moves.forEach(move -> move.replica().index().move(move.firstIndex(), move.count(), move.place()));
        moves.clear();
        // A check visits all groups, as a complete table does.
        proceed(emptied || (checkNeeded && tables.lastWasComplete()), tables, current);
    }

    /** Removes the segments that are not needed, without waiting for a complete table. All records must be durable. */
    void removeUnneeded(TablePlan tables, SegmentHeader current) throws IOException {
        proceed(checkNeeded, tables, current);
    }

    private void proceed(boolean withCheck, TablePlan tables, SegmentHeader current) throws IOException {
        if (withCheck) {
            check(tables, current);
        }
        reader.closeBefore(remover.firstNeeded());
        remover.proceed();
    }

    private void check(TablePlan tables, SegmentHeader current) {
        long first = current.number();
        long liveBytes = 0;
        for (ReplicaLog replica : tables.replicas()) {
            first = replica.index().firstSegment(first);
            liveBytes += replica.index().liveBytes();
        }
        boolean tight = logBudget.check(tables.replicas(), liveBytes, segmentBytes.get());
        long needed = Math.min(first, Math.max(sizes.firstKey(), tables.firstNeededSegment()));
        remover.keepFrom(needed);
        while (sizes.firstKey() < needed) {
            segmentBytes.addAndGet(-sizes.pollFirstEntry().getValue());
            removedSegments.incrementAndGet();
        }
        emptied = false;
        needsTable = needed < first;
        checkNeeded = needsTable;
        long slack = (long) files.allocator().segmentBytes() + current.capacity();
        if (first != oldest) {
            holders.clear();
            after = 0;
            retries = new PassRetries();
        }
        if (holders.isEmpty()
                && !retries.mustPause()
                && needed == first
                && first < current.number()
                && segmentBytes.get() > (tight ? liveBytes + liveBytes / 4 : 2 * liveBytes) + slack) {
            oldest = first;
            for (ReplicaLog replica : tables.replicas()) {
                if (replica.index().firstSegment(current.number()) == first) {
                    holders.add(replica);
                }
            }
        }
    }
}
