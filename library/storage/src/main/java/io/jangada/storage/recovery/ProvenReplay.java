package io.jangada.storage.recovery;

import io.jangada.core.model.LogState;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.segment.ScannedRecord;
import org.jspecify.annotations.Nullable;

/** Rebuilds the log of one node or group, and determines how much of it was certainly durable. */
final class ProvenReplay implements RecordReplay {
    private final Replay replay;
    private final DurabilityProof durability = new DurabilityProof();

    ProvenReplay(boolean shared) {
        this.replay = new Replay(shared);
    }

    Replay replay() {
        return replay;
    }

    /**
     * Ends the replay, and returns the log.
     *
     * @throws IllegalArgumentException if the records do not add up to a log
     */
    LogState finish() {
        replay.index().separateRanges();
        return replay.state(durability.proven());
    }

    @Override
    public long nextSequence() {
        return replay.nextSequence();
    }

    @Override
    public boolean isComplete() {
        return replay.isComplete();
    }

    @Override
    public String startSegment(@Nullable SegmentHeader header) {
        if (header == null) {
            interrupt();
        }
        String contradiction = header == null ? "" : replay.startSegment(header);
        durability.startSegment(replay.acknowledgedEnd());
        return contradiction;
    }

    @Override
    public void interrupt() {
        replay.index().interrupt();
    }

    @Override
    public String add(long segment, RecordHeader header, @Nullable ScannedRecord record, long lostFrom) {
        long sequence = replay.nextSequence();
        if (record != null && header.isRecord()) {
            String contradiction =
                    lostFrom != NO_LOSS ? replay.applyAfterLoss(segment, record) : replay.apply(segment, record);
            if (!contradiction.isEmpty()) {
                return contradiction;
            }
            replay.applyCheckpoint(record);
        } else {
            replay.jump(header);
            if (record != null) {
                replay.applyMark(RecordBody.promisedIn(record.body(), header.flags()));
            }
        }
        prove(header, sequence, lostFrom);
        return "";
    }

    /** Adds the row of this group in a table of a shared log. */
    String add(TableRow row) {
        long sequence = replay.nextSequence();
        if (row.last().sequence() < sequence - 1) {
            return "the table has record " + row.last().sequence() + " of group " + row.group() + " instead of "
                    + (sequence - 1);
        }
        if (row.last().sequence() >= sequence) {
            RecordHeader mark = row.asMark();
            replay.jump(mark);
            replay.applyMark(row.promised());
            prove(mark, sequence, sequence - 1);
        }
        if (row.last().synced() == row.last().sequence()) {
            replay.setDurable();
            durability.startSegment(replay.acknowledgedEnd());
        }
        replay.setCommitted(row.committed());
        return "";
    }

    /** Declares that a record of another group proves all records so far durable. */
    void proveAll() {
        durability.proveAll();
    }

    /** Adds the proof in a header that has been applied. {@code sequence} is the first record that it has added. */
    private void prove(RecordHeader header, long sequence, long lostFrom) {
        boolean lost = lostFrom != NO_LOSS;
        if (lost) {
            durability.addAfterLoss(header, replay.acknowledgedEnd(), lostFrom);
        } else {
            durability.add(header, replay.acknowledgedEnd());
        }
        boolean truncationIsDurable =
                lost && header.durable() > lostFrom && !header.has(RecordHeader.UNSYNCED_TRUNCATION);
        if (!truncationIsDurable
                && header.after().mayHaveRemoved(durability.proven().index(), sequence)) {
            durability.truncate(replay.endOfTruncatedLog());
        }
    }
}
