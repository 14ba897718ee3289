package io.jangada.storage.recovery;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.Promised;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.ScannedRecord;
import io.jangada.storage.segment.SegmentFile;
import io.jangada.storage.segment.SegmentScanner;
import io.jangada.storage.segment.SegmentTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all segments of a log once, without changing them.
 *
 * <p>If a record is missing or damaged, the scan searches for the next intact header. That header shows the state of
 * the log ({@link Replay#jump}). If neither this segment nor the next one has such a header, the log ends here. So
 * every lost record that a later header mentions is reported.
 */
final class RecoveryScan<R extends RecordReplay> {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryScan.class);
    private static final int MAX_WINDOW_BYTES = 1 << 20;

    private final Disk disk;
    private final List<SegmentFile> segments;
    private final FolderKind kind;
    private final R replay;
    private final long firstDiscarded;
    private final ByteBuffer window;
    private SegmentEnd end = new SegmentEnd(0, false);
    private SegmentEnd previousEnd = new SegmentEnd(0, false);
    private final Set<Long> unreadable = new TreeSet<>();

    /** The records of the last segment that no later header proves durable. */
    private List<SegmentTail.Range> unproven = new ArrayList<>();

    private long durable;
    /** True if no damage follows the last intact record of the segment. */
    private boolean endIsClean = true;

    private boolean lastTruncationIsUnsynced;

    /**
     * The end of the records in a segment.
     *
     * @param offset the offset after the last intact record
     * @param isMarked whether the segment has an end mark, so a successor exists
     */
    record SegmentEnd(long offset, boolean isMarked) {}

    /**
     * Creates a scan of these segments: at least one, ordered by number.
     *
     * @param firstDiscarded the scan ignores the records from this sequence number on
     */
    RecoveryScan(Disk disk, FolderKind kind, List<SegmentFile> segments, R replay, long firstDiscarded) {
        this.kind = kind;
        this.replay = replay;
        this.firstDiscarded = firstDiscarded;
        this.disk = disk;
        this.segments = segments;
        this.window = disk.allocate(windowBytes(segments));
    }

    /** Returns the size of the largest segment in whole blocks, up to a limit. */
    private static int windowBytes(List<SegmentFile> segments) {
        long largest = segments.stream().mapToLong(SegmentFile::end).max().orElse(0);
        return (int) Math.min(MAX_WINDOW_BYTES, Blocks.roundUp(Math.max(1, largest)));
    }

    List<SegmentFile> segments() {
        return segments;
    }

    R replay() {
        return replay;
    }

    /** Returns the result of the replay. Throws a {@link CorruptLogException} if the records do not add up to one. */
    <T> T result(Function<R, T> finish) throws CorruptLogException {
        try {
            return finish.apply(replay);
        } catch (IllegalArgumentException e) {
            throw damaged(segments.get(segments.size() - 1), end(), e);
        }
    }

    /** Returns the segments with unreadable blocks. */
    Set<Long> unreadable() {
        return unreadable;
    }

    /** Returns the end of the second-last segment. */
    SegmentEnd previousEnd() {
        return previousEnd;
    }

    /** Returns the offset after the last intact record of the last segment. */
    long end() {
        return end.offset();
    }

    List<SegmentTail.Range> unproven() {
        return unproven;
    }

    /**
     * Returns whether the log can continue in the last segment: no entry is missing, and no old record follows that
     * could become valid again.
     */
    boolean canContinue() {
        SegmentFile last = segments.get(segments.size() - 1);
        SegmentHeader header = last.header();
        return header != null && header.capacity() == last.size() && endIsClean && replay.isComplete();
    }

    /** Returns the mark that belongs after the last record. */
    Mark mark(Replay log, Promised promised) {
        long from = unproven.isEmpty() ? end() : unproven.get(0).from();
        return Mark.of(
                replay.nextSequence() - 1,
                from,
                end(),
                log.summary(),
                promised,
                (log.index().hasEntriesAfterGap() ? RecordHeader.SALVAGE : 0)
                        | (lastTruncationIsUnsynced ? RecordHeader.UNSYNCED_TRUNCATION : 0));
    }

    RecoveryScan<R> run() throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            SegmentFile next = i + 1 < segments.size() ? segments.get(i + 1) : null;
            previousEnd = end;
            start(segments.get(i));
            read(segments.get(i), next);
        }
        return this;
    }

    private void start(SegmentFile segment) throws IOException {
        SegmentHeader header = segment.header();
        if (header == null) {
            LOG.warn(inGroup("{} in {} has no intact header: {}"), segment.name(), disk.location(), segment.defect());
        }
        String contradiction = replay.startSegment(header);
        if (!contradiction.isEmpty()) {
            throw damaged(segment, 0, contradiction);
        }
        unproven = new ArrayList<>();
        durable = 0;
        endIsClean = true;
    }

    private void read(SegmentFile segment, @Nullable SegmentFile next) throws IOException {
        end = new SegmentEnd(SegmentHeader.FIRST_RECORD_AT, false);
        long sequenceBefore = replay.nextSequence();
        try (DiskFile file = disk.openForBlocks(segment.name())) {
            SegmentScanner scanner =
                    new SegmentScanner(disk, file, segment.segmentId(), segment.end(), window.duplicate()).of(kind);
            readRecords(segment, scanner, Math.min(firstDiscarded, firstSequenceOf(next)));
            if (scanner.hasUnreadableBlocks()) {
                unreadable.add(segment.number());
                endIsClean = false; // a disk cannot write a part of an unreadable block
            }
        } catch (CorruptLogException e) {
            throw e;
        } catch (IOException e) {
            if (next == null) {
                throw e;
            }
            LOG.warn(inGroup("cannot read {} in {}: {}"), segment.name(), disk.location(), e.getMessage());
        }
        if (next == null) {
            requireLast(segment, sequenceBefore);
        }
    }

    private void requireLast(SegmentFile segment, long sequenceBefore) throws IOException {
        if (end.isMarked()) {
            throw new CorruptLogException(
                    disk.location(),
                    FileNames.segment(segment.number() + 1),
                    0,
                    "the file is missing. The end mark of " + segment.name()
                            + " proves that it existed, but nothing shows its content");
        }
        SegmentHeader header = segment.header();
        if (header != null && segment.size() < header.capacity()) {
            throw damaged(
                    segment,
                    segment.size(),
                    "the file has " + segment.size() + " bytes instead of " + header.capacity()
                            + ", and nothing shows the missing content");
        }
        if (header == null && replay.nextSequence() == sequenceBefore) {
            throw damaged(segment, 0, segment.defect() + ", and nothing shows the content of the file");
        }
    }

    private static long firstSequenceOf(@Nullable SegmentFile segment) {
        SegmentHeader header = segment == null ? null : segment.header();
        return header == null ? Long.MAX_VALUE : header.firstSequence();
    }

    /** Reads the records before {@code limit}, the first sequence number of the next segment. */
    private void readRecords(SegmentFile segment, SegmentScanner scanner, long limit) throws IOException {
        while (true) {
            ScannedRecord record = scanner.next();
            long damagedFrom = -1;
            RecordHeader header = record == null ? null : record.header();
            if (header == null || header.sequence() < replay.nextSequence()) {
                damagedFrom = record == null ? scanner.position() : record.position();
                header = scanner.find(replay.nextSequence());
                if (header == null) {
                    return;
                }
                record = scanner.next();
            }
            if (!header.isEnd() && header.sequence() >= limit) {
                return;
            }
            if (header.lastSequence() >= replay.nextSequence()) {
                try {
                    apply(segment, header, record, damagedFrom);
                } catch (IllegalArgumentException e) {
                    throw damaged(segment, record == null ? scanner.position() : record.position(), e);
                }
            }
            if (header.isEnd()) {
                end = new SegmentEnd(end.offset(), true);
                return;
            }
            if (record == null) {
                scanner.skip();
            }
        }
    }

    /**
     * Applies a header with a new sequence number.
     *
     * @param record null if the body is damaged
     * @param damagedFrom the offset of a damaged place before the header, -1 if there is none
     */
    private void apply(SegmentFile segment, RecordHeader header, @Nullable ScannedRecord record, long damagedFrom)
            throws IOException {
        boolean isIntactRecord = record != null && header.isRecord();
        boolean lost = !isIntactRecord || header.sequence() > replay.nextSequence();
        long from = damagedFrom >= 0 ? damagedFrom : end.offset();
        if (lost) {
            LOG.warn(
                    inGroup("{} in {}: records from number {} on are missing or damaged at offset {}; the next"
                            + " header has number {}"),
                    segment.name(),
                    disk.location(),
                    replay.nextSequence(),
                    from,
                    header.sequence());
        }
        if (isIntactRecord && damagedFrom >= 0) {
            replay.interrupt();
        }
        String contradiction = replay.add(segment.number(), header, record, lost ? from : RecordReplay.NO_LOSS);
        if (!contradiction.isEmpty()) {
            throw damaged(segment, record == null ? from : record.position(), contradiction);
        }
        if (record != null && isIntactRecord) {
            passRecord(record);
        } else {
            endIsClean = false;
        }
    }

    /** Moves the end of the segment after an intact record. */
    private void passRecord(ScannedRecord record) {
        RecordHeader header = record.header();
        long recordEnd = record.position() + header.size();
        end = new SegmentEnd(recordEnd, false);
        endIsClean = true;
        lastTruncationIsUnsynced = header.has(RecordHeader.UNSYNCED_TRUNCATION);
        if (header.durable() > durable) {
            durable = header.durable();
            unproven.clear();
        }
        int last = unproven.size() - 1;
        if (last >= 0 && unproven.get(last).to() == record.position()) {
            unproven.set(last, new SegmentTail.Range(unproven.get(last).from(), recordEnd));
        } else {
            unproven.add(new SegmentTail.Range(record.position(), recordEnd));
        }
    }

    /** Returns the exception for impossible values with a valid checksum. */
    private CorruptLogException damaged(SegmentFile segment, long offset, IllegalArgumentException cause) {
        CorruptLogException damage = damaged(segment, offset, String.valueOf(cause.getMessage()));
        damage.initCause(cause);
        return damage;
    }

    private CorruptLogException damaged(SegmentFile segment, long offset, String problem) {
        return new CorruptLogException(disk.location(), segment.name(), offset, problem);
    }
}
