package io.jangada.storage.log;

import io.jangada.api.internal.EntryCodec;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.TruncationSummary;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.index.RecordPlace;
import java.io.IOException;
import java.util.List;

/**
 * The current state of one log for its writer. Divides batches into records, and applies each record to the index.
 *
 * <p>Not thread-safe.
 */
public final class LogHead {
    /** To read one entry, its whole record must be checked. So only a single larger entry exceeds this limit. */
    private static final int MAX_BODY_BYTES = 64 << 10;

    private static final int MAX_RECORD_OVERHEAD =
            RecordHeader.sizeOf(RecordBody.prefixLength(~0)) + GroupPrefix.BYTES + Long.BYTES;

    private static final LogPosition NOWHERE = new LogPosition(0, 0);

    /** Stores the records of a log. */
    public interface Sink {
        /** Appends a record with this change. Calls {@link LogHead#apply} when the location is known. */
        void append(RecordBody change) throws IOException;

        /** Writes all records without a sync. */
        void flush() throws IOException;
    }

    private final LogIndex index;
    private long sequence;
    private HardState hardState;
    private Promised promised;
    private TruncationSummary truncation;
    /** The last record that is synced. */
    private long synced;

    private long commitIndex;

    /** Continues a durable log whose last record has this sequence number. */
    public LogHead(LogIndex index, LogSummary summary, Promised promised, long sequence, long commitIndex) {
        this.index = index;
        this.hardState = summary.hardState();
        this.truncation = summary.truncation();
        this.promised = promised;
        this.sequence = sequence;
        this.synced = sequence;
        this.commitIndex = commitIndex;
    }

    /** Returns the limit for the entries of a record in segments of this size. */
    public static int bodyLimit(int segmentBytes) {
        return Math.min(MAX_BODY_BYTES, segmentBytes / 4);
    }

    public LogIndex index() {
        return index;
    }

    /** Returns the sequence number of the last record. */
    public long sequence() {
        return sequence;
    }

    /** Returns the sequence number of the last synced record. */
    public long synced() {
        return synced;
    }

    /** Declares that all records are synced. */
    public void setSynced() {
        synced = sequence;
    }

    public Promised promised() {
        return promised;
    }

    public LogSummary summary() {
        return index.summary(hardState, truncation);
    }

    /** Returns the header flags that describe the log, in addition to its summary. */
    public int stateFlags() {
        return (index.hasEntriesAfterGap() ? RecordHeader.SALVAGE : 0)
                | (truncation.sequence() > synced ? RecordHeader.UNSYNCED_TRUNCATION : 0);
    }

    /** Records a committed entry. Returns false if the log does not have it, or already knows that it is committed. */
    public boolean commit(long entry) {
        boolean isNew = isNewCommit(entry);
        commitIndex = isNew ? entry : commitIndex;
        return isNew;
    }

    /** Returns the result that {@link #commit} would have. */
    public boolean isNewCommit(long entry) {
        return entry > Math.max(commitIndex, index.baseIndex()) && entry <= index.lastIndex();
    }

    /** Returns the last entry of the log that is known to be committed, or index 0. */
    public LogPosition committed() {
        return commitIndex > index.baseIndex() && commitIndex <= index.lastIndex()
                ? new LogPosition(commitIndex, index.termOf(commitIndex))
                : NOWHERE;
    }

    /**
     * Returns the batch to {@link #append}. Changes nothing.
     *
     * @throws IllegalStateException if the batch does not continue the log
     */
    public WriteBatch checked(WriteBatch requested) {
        WriteBatch batch = withoutUnnecessaryAdoption(requested);
        BatchCheck.require(batch, hardState, index);
        return batch;
    }

    /** Appends a checked batch as one record, or as several if it is large or its entries have different terms. */
    public void append(WriteBatch batch, int bodyLimit, Sink sink) throws IOException {
        List<Entry> entries = batch.entries();
        Promised newPromised = batch.promised();
        if (newPromised != null) {
            promised = newPromised;
        }
        SalvageFate fate = BatchCheck.fateOfSalvage(batch, index);
        SalvageFate first = fate == SalvageFate.DROP ? fate : SalvageFate.KEEP;
        HardState newState = batch.hardState();
        LogBase base = batch.base();
        long truncateAfter = batch.truncateAfter();
        int from = 0;
        boolean more = newState != null
                || base != null
                || batch.truncates()
                || batch.promised() != null
                || first != SalvageFate.KEEP
                || !entries.isEmpty();
        while (more) {
            int to = endOfRecord(entries, from, bodyLimit);
            List<Entry> part = to - from == entries.size() ? entries : entries.subList(from, to);
            sink.append(new RecordBody(newState, base, truncateAfter, null, part, first));
            newState = null;
            base = null;
            truncateAfter = WriteBatch.KEEP_ALL;
            first = SalvageFate.KEEP;
            from = to;
            more = from < entries.size();
        }
        if (fate == SalvageFate.ADOPT) {
            sink.flush(); // unwritten entries must be the last ones of the log
            sink.append(new RecordBody(null, null, WriteBatch.KEEP_ALL, null, List.of(), fate));
        }
    }

    /** Returns a limit for the length of the records that have these entries and any other change. */
    public static long maxBytesOf(List<Entry> entries, int bodyLimit) {
        long bytes = 2L * MAX_RECORD_OVERHEAD;
        for (int from = 0; from < entries.size(); ) {
            int to = endOfRecord(entries, from, bodyLimit);
            bytes += to < entries.size() ? MAX_RECORD_OVERHEAD : 0;
            while (from < to) {
                bytes += EntryCodec.encodedSize(entries.get(from++));
            }
        }
        return bytes;
    }

    /** Removes {@link SalvageFate#ADOPT} from a batch whose base already closes the gap. */
    private WriteBatch withoutUnnecessaryAdoption(WriteBatch batch) {
        LogBase base = batch.base();
        boolean adopted =
                base != null && !base.reset() && batch.salvage() == SalvageFate.ADOPT && index.closesGap(base.index());
        return !adopted
                ? batch
                : new WriteBatch(
                        batch.sequence(),
                        batch.hardState(),
                        base,
                        batch.truncateAfter(),
                        batch.entries(),
                        batch.promised(),
                        SalvageFate.KEEP);
    }

    /** Returns the end of the entries that fit into one record. They all have the same term. */
    public static int endOfRecord(List<Entry> entries, int from, int bodyLimit) {
        long bytes = 0;
        int to = from;
        while (to < entries.size()
                && entries.get(to).term() == entries.get(from).term()) {
            bytes += entries.get(to).weight();
            if (bytes > bodyLimit && to > from) {
                break;
            }
            to++;
        }
        return to;
    }

    /** Returns the maximum length of the next record if it has this change. */
    public int maxSizeOf(RecordBody change) {
        return change.recordSize(!promised.isNothing());
    }

    /** Returns the body to store for a change: with the acknowledged positions that the log has not reached. */
    public RecordBody bodyOf(RecordBody change) {
        return promised.isNothing() ? change : change.withPromised(promised);
    }

    /** Applies the change of the next record, which has this location. */
    public void apply(RecordBody change, RecordPlace place) {
        sequence++;
        HardState newState = change.hardState();
        if (newState != null) {
            hardState = newState;
        }
        LogBase base = change.base();
        if (base != null) {
            if (base.reset()) {
                index.reset(base.index(), base.term());
                truncated(base.index());
            } else {
                index.compact(base.index(), base.term());
            }
        }
        if (change.truncateAfter() != WriteBatch.KEEP_ALL) {
            index.truncate(change.truncateAfter());
            truncated(change.truncateAfter());
        }
        if (change.salvage() == SalvageFate.DROP) {
            index.discardAfterGaps();
            truncated(index.lastIndex());
        }
        if (!change.entries().isEmpty()) {
            index.appendUnwritten(place, change.entries());
        }
        if (change.salvage() == SalvageFate.ADOPT) {
            index.adopt();
        }
        if (!promised.isNothing()) {
            promised = remainingPromised();
        }
    }

    private void truncated(long after) {
        if (after < commitIndex) {
            // Only a forced recovery or the loss of a snapshot removes committed entries.
            commitIndex = 0;
        }
        truncation = truncation.next(sequence, after, synced);
    }

    /** Returns the acknowledged positions that the log has not reached yet. */
    private Promised remainingPromised() {
        LogPosition last = new LogPosition(index.lastIndex(), index.lastTerm());
        if (!promised.possible().isAfter(last)) {
            return Promised.NOTHING;
        }
        boolean certainReached = !promised.certain().isAfter(last);
        return certainReached ? new Promised(Promised.NOTHING.certain(), promised.possible()) : promised;
    }

    /**
     * Replaces damaged entries by a gap, as recovery does. All records must be synced.
     *
     * <p>No record describes this, so the caller must call {@link #skipSequence}.
     */
    public void lose(long first, long last) {
        LogPosition end = new LogPosition(index.lastIndex(), index.lastTerm());
        if (first <= end.index() && end.isAfter(promised.certain())) {
            promised = new Promised(end, end.isAfter(promised.possible()) ? end : promised.possible());
        }
        index.lose(first, last);
        commitIndex = commitIndex < first ? commitIndex : 0;
    }

    /** Skips a sequence number, so that recovery takes the state of the log from the next summary. */
    public void skipSequence() {
        synced = ++sequence;
    }
}
