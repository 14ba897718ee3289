package io.jangada.storage.recovery;

import io.jangada.core.model.LogState;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.OpenSegment;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentFile;
import io.jangada.storage.segment.SegmentTail;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log from its segments, makes the result durable, and opens the segment in which the log continues.
 *
 * <p>Recovery succeeds if an intact header shows what damage has removed ({@link RecoveryScan}). It never overwrites
 * evidence of damage. If entries are missing or the last segment has a damaged end, the log continues in a new segment,
 * whose header contains the result of the recovery.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final Disk disk;
    private final FolderIdentity folder;
    private final SegmentAllocator allocator;

    public Recovery(Disk disk, FolderIdentity folder, SegmentAllocator allocator) {
        this.disk = disk;
        this.folder = folder;
        this.allocator = allocator;
    }

    /**
     * Recovers the log.
     *
     * @throws CorruptLogException if data is lost and no header shows what it was
     */
    public RecoveredLog run() throws IOException {
        List<SegmentFile> all = SegmentFile.in(disk, folder);
        if (all.isEmpty()) {
            throw new CorruptLogException(disk.location(), FileNames.segment(1), 0, "the file is missing");
        }
        List<SegmentFile> used = lastUnbrokenSequence(all);
        RecoveryScan scan = new RecoveryScan(disk, used).run();
        if (used.size() < all.size() && !scan.replay().isComplete()) {
            used = all; // the missing segments were needed, so a compaction did not remove them
            scan = new RecoveryScan(disk, used).run();
        }
        LogState state = scan.state();
        allocator.neverReuse(scan.unreadable());
        for (SegmentFile segment : used) {
            if (segment.needsRepair()) {
                LOG.warn("{} in {}: repairing a damaged copy of the header", segment.name(), disk.location());
                segment.repair(disk);
            }
        }
        RecoveredLog recovered = continueLog(scan, state, used);
        for (SegmentFile leftover : all.subList(0, all.size() - used.size())) {
            disk.delete(leftover.name());
        }
        disk.sync();
        logDamage(state);
        return recovered;
    }

    /**
     * Returns the segments after the last missing number. If the log does not need the earlier ones, a crash has
     * interrupted their removal.
     */
    private static List<SegmentFile> lastUnbrokenSequence(List<SegmentFile> all) {
        int first = all.size() - 1;
        while (first > 0 && all.get(first - 1).number() == all.get(first).number() - 1) {
            first--;
        }
        return all.subList(first, all.size());
    }

    private RecoveredLog continueLog(RecoveryScan scan, LogState state, List<SegmentFile> used) throws IOException {
        SegmentFile last = used.get(used.size() - 1);
        if (used.size() > 1) {
            writeMissingEnd(scan, used.get(used.size() - 2), last);
        }
        DiskFile file = disk.openForBlocks(last.name());
        try {
            SegmentTail tail = new SegmentTail(disk, file, last.segmentId());
            SegmentHeader header = last.header();
            if (header != null && scan.canContinue()) {
                tail.rewrite(scan.unproven(), scan.mark(state.promised()));
                return recovered(
                        scan, state, used.subList(0, used.size() - 1), new OpenSegment(header, file), scan.end());
            }
            tail.rewrite(scan.unproven());
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
        return continueInNewSegment(scan, state, used, file);
    }

    private static RecoveredLog recovered(
            RecoveryScan scan, LogState state, List<SegmentFile> others, OpenSegment segment, long end) {
        Replay replay = scan.replay();
        return new RecoveredLog(
                replay.index(),
                replay.summary(),
                state,
                replay.nextSequence(),
                others.stream().map(SegmentFile::number).toList(),
                segment,
                end,
                replay.checkpoint());
    }

    /** Continues the log in a new segment. Everything after the last intact record of the old one becomes invalid. */
    private RecoveredLog continueInNewSegment(RecoveryScan scan, LogState state, List<SegmentFile> used, DiskFile file)
            throws IOException {
        SegmentFile last = used.get(used.size() - 1);
        long number = last.number() + 1;
        Replay replay = scan.replay();
        SegmentHeader header = new SegmentHeader(
                folder.owner(),
                number,
                folder.segmentId(number),
                allocator.capacityFor(0),
                replay.nextSequence(),
                replay.summary(),
                state.promised(),
                SegmentHeader.RECOVERED | (replay.index().hasEntriesAfterGap() ? SegmentHeader.SALVAGE : 0));
        try (file) {
            OpenSegment next = allocator.create(header);
            writeEnd(last, file, scan.end(), header);
            return recovered(scan, state, used, next, SegmentHeader.FIRST_RECORD_AT);
        }
    }

    /**
     * Writes the end of the second-last segment if it is missing. A crash can happen between the creation of a segment
     * and the end of the previous one.
     */
    private void writeMissingEnd(RecoveryScan scan, SegmentFile segment, SegmentFile next) throws IOException {
        SegmentHeader header = next.header();
        RecoveryScan.SegmentEnd end = scan.previousEnd();
        if (end.isMarked() || header == null) {
            return;
        }
        try (DiskFile file = disk.open(segment.name())) {
            writeEnd(segment, file, end.offset(), header);
        }
    }

    private void writeEnd(SegmentFile segment, DiskFile file, long recordsEnd, SegmentHeader next) throws IOException {
        new SegmentTail(disk, file, segment.segmentId()).writeEnd(Mark.endBefore(next, recordsEnd));
    }

    private void logDamage(LogState state) {
        if (state.promised().isNothing() && state.salvage().isEmpty()) {
            return;
        }
        if (state.promised().certain().index() == 0) {
            LOG.info(
                    "the last write to the log in {} is incomplete, as after a power failure. It counts as not"
                            + " acknowledged: the log ends with entry {} instead of {}",
                    disk.location(),
                    state.lastIndex(),
                    state.promised().possible().index());
            return;
        }
        String afterGaps = state.salvage().stream()
                .map(part -> part.firstIndex() + ".." + part.lastIndex())
                .collect(Collectors.joining(", "));
        LOG.warn(
                "the log in {} is damaged: entries after {} are missing, although it had entries up to {}. Intact"
                        + " entries after gaps: {}. The node votes as if it had all entries, and fetches the missing"
                        + " ones from other members",
                disk.location(),
                state.lastIndex(),
                Math.max(state.lastIndex(), state.promised().certain().index()),
                afterGaps.isEmpty() ? "none" : afterGaps);
    }
}
