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
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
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
    /** The bytes that a sync may copy, in addition to twice its own. */
    private static final int MIN_BUDGET_BYTES = 16 << 10;
    /** Each record that is read counts at least this much, which limits the reads of one sync. */
    private static final int MIN_READ_BYTES = 256;

    /** Appends a record with copies of entries. */
    interface Copier {
        RecordPlace append(ReplicaLog replica, List<Entry> entries) throws IOException;
    }

    private record Move(ReplicaLog replica, long firstIndex, int count, RecordPlace place) {}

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
    private long oldest;
    private long budget;
    private boolean checkNeeded = true;
    private boolean emptied;
    private boolean warnedOfRead;

    SegmentReclaimer(LogFiles files, SegmentRemover remover, LogReader reader, Map<Long, Long> segments) {
        this.files = files;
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

    /**
     * Copies entries of the oldest segment, if that is being emptied. The next call must be {@link #afterSync}.
     *
     * @param newBytes the growth of the log since the previous call
     */
    void copyOldRecords(long newBytes, Copier copier) throws IOException {
        budget = MIN_BUDGET_BYTES + 2 * newBytes;
        long after = 0;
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

    /** Copies the first entries of a span to one record, and returns the last of them. */
    private long copyStartOf(LogIndex.Span span, ReplicaLog replica, Copier copier) throws IOException {
        long first = span.firstIndex();
        List<Entry> entries = new ArrayList<>();
        try {
            collect(span, replica.index(), entries);
            warnedOfRead = false;
        } catch (CorruptLogException e) {
            if (entries.isEmpty()) {
                long last = replica.index().find(first, 0).lastIndex();
                LOG.warn(
                        "the entries {} to {} of group {} are lost: {}. Restart the group, so that it fetches them",
                        first,
                        last,
                        replica.group(),
                        e.file() + " in " + files.disk().location() + " is damaged at offset " + e.offset());
                replica.setDamaged();
                moves.add(new Move(replica, first, (int) (last - first + 1), RecordPlace.LOST));
                return last;
            }
        } catch (IOException e) {
            // This does not affect the new records, so the log continues and the next sync tries again.
            if (!warnedOfRead) {
                LOG.warn("cannot read old entries of group {}, so the shared log grows", replica.group(), e);
            }
            warnedOfRead = true;
            budget = 0;
        }
        if (!entries.isEmpty()) {
            moves.add(new Move(replica, first, entries.size(), copier.append(replica, entries)));
            movedRecords.incrementAndGet();
        }
        return first + entries.size() - 1;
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
        return reader.read(index, first, index.find(first, 0).lastIndex(), Integer.MAX_VALUE);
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
        if (emptied || (checkNeeded && tables.lastWasComplete())) {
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
        long needed = Math.min(first, tables.firstNeededSegment());
        remover.keepFrom(needed);
        while (sizes.firstKey() < needed) {
            segmentBytes.addAndGet(-sizes.pollFirstEntry().getValue());
            removedSegments.incrementAndGet();
        }
        emptied = false;
        checkNeeded = needed < first;
        long slack = (long) files.allocator().segmentBytes() + current.capacity();
        if (first != oldest) {
            holders.clear();
        }
        if (holders.isEmpty()
                && needed == first
                && first < current.number()
                && segmentBytes.get() > 2 * liveBytes + slack) {
            oldest = first;
            for (ReplicaLog replica : tables.replicas()) {
                if (replica.index().firstSegment(current.number()) == first) {
                    holders.add(replica);
                }
            }
        }
    }
}
