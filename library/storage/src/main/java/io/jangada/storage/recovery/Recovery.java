package io.jangada.storage.recovery;

import static io.jangada.api.internal.GroupScope.inGroup;
import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Promised;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.segment.OpenSegment;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentFile;
import io.jangada.storage.segment.SegmentTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
        List<SegmentFile> all = segments();
        RecoveryScan<ProvenReplay> scan = scanNeeded(all, () -> new ProvenReplay(false));
        LogState state = scan.result(ProvenReplay::finish);
        Replay replay = scan.replay().replay();
        OpenSegment segment;
        long end;
        if (scan.canContinue()) {
            segment = continueInLastSegment(scan, scan.mark(replay, state.promised()));
            end = scan.end();
        } else {
            SegmentHeader header = nextHeader(
                    scan,
                    0,
                    replay.summary(),
                    state.promised(),
                    !state.salvage().isEmpty());
            segment = continueInNewSegment(scan, header, ByteBuffer.allocate(0));
            end = SegmentHeader.FIRST_RECORD_AT;
        }
        deleteLeftovers(all, scan);
        logDamage("the log in " + disk.location(), state);
        return new RecoveredLog(
                replay.index(),
                replay.summary(),
                state,
                replay.nextSequence(),
                List.copyOf(segmentsBefore(segment, scan).keySet()),
                segment,
                end,
                replay.checkpoint());
    }

    /**
     * Recovers a shared log. If recovery changes a group, the log continues in a new segment whose first record is a
     * table with the result.
     *
     * @throws CorruptLogException if data is lost and no table shows what it was
     */
    public RecoveredSharedLog runShared() throws IOException {
        List<SegmentFile> all = segments();
        RecoveryScan<SharedReplay> first = scanNeeded(all, SharedReplay::new);
        SharedReplay.Loss loss = first.replay().unexplained();
        RecoveryScan<SharedReplay> scan = loss == null ? first : withoutInterruptedWrite(first, loss);
        SharedReplay replay = scan.replay();
        Map<GroupId, LogState> states = new LinkedHashMap<>();
        List<RecoveredGroup> groups = scan.result(finished -> finished.finish(states));
        long nextSequence = replay.nextSequence();
        OpenSegment segment;
        long end;
        if (loss == null && scan.canContinue() && replay.isSettled()) {
            segment = continueInLastSegment(scan, null);
            end = scan.end();
        } else {
            List<TableRow> rows = groups.stream().map(RecoveredGroup::row).toList();
            int tableBytes = GroupTable.maxSize(rows.size());
            SegmentHeader header = nextHeader(scan, tableBytes, LogSummary.EMPTY, Promised.NOTHING, false);
            ByteBuffer table = new GroupTable(GroupTable.ALL, replay.lastReplica(), rows)
                    .encoded()
                    .asFirstRecord(header);
            segment = continueInNewSegment(scan, header, table);
            end = SegmentHeader.FIRST_RECORD_AT + (long) table.remaining();
            nextSequence++;
        }
        deleteLeftovers(all, scan);
        states.forEach((group, state) -> logDamage("the log of group " + group + " in " + disk.location(), state));
        return new RecoveredSharedLog(
                groups, replay.lastReplica(), nextSequence, segmentsBefore(segment, scan), segment, end);
    }

    /**
     * Scans the log again up to a loss that no table explains. The later records are discarded, because the groups of
     * the lost ones would use their sequence numbers again.
     */
    private RecoveryScan<SharedReplay> withoutInterruptedWrite(RecoveryScan<SharedReplay> first, SharedReplay.Loss loss)
            throws IOException {
        if (loss.first() <= first.replay().durable()) {
            throw new CorruptLogException(
                    disk.location(),
                    FileNames.segment(loss.segment()),
                    loss.offset(),
                    "the records " + loss.first() + " to " + loss.last()
                            + " are lost, and no table shows the groups to which they belonged");
        }
        allocator.neverReuse(first.unreadable());
        RecoveryScan<SharedReplay> scan =
                new RecoveryScan<>(disk, folder.kind(), first.segments(), new SharedReplay(), loss.first()).run();
        scan.replay().prove(first.replay().durable(), true);
        SharedReplay.Loss further = scan.replay().unexplained();
        return further == null ? scan : withoutInterruptedWrite(scan, further);
    }

    private List<SegmentFile> segments() throws IOException {
        List<SegmentFile> all = SegmentFile.in(disk, folder);
        if (all.isEmpty()) {
            throw new CorruptLogException(disk.location(), FileNames.segment(1), 0, "the file is missing");
        }
        return all;
    }

    /** Scans the segments that the log needs. */
    private <R extends RecordReplay> RecoveryScan<R> scanNeeded(List<SegmentFile> all, Supplier<R> newReplay)
            throws IOException {
        List<SegmentFile> used = lastUnbrokenSequence(all);
        RecoveryScan<R> scan = new RecoveryScan<>(disk, folder.kind(), used, newReplay.get(), Long.MAX_VALUE).run();
        if (used.size() < all.size() && !scan.replay().isComplete()) {
            // The missing segments were needed, so a compaction did not remove them.
            return new RecoveryScan<>(disk, folder.kind(), all, newReplay.get(), Long.MAX_VALUE).run();
        }
        return scan;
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

    private static SegmentFile lastOf(RecoveryScan<?> scan) {
        return scan.segments().get(scan.segments().size() - 1);
    }

    /** Returns the length of each scanned segment before this one, by number. */
    private static Map<Long, Long> segmentsBefore(OpenSegment current, RecoveryScan<?> scan) {
        TreeMap<Long, Long> sizes = new TreeMap<>();
        scan.segments().forEach(segment -> sizes.put(segment.number(), segment.size()));
        return sizes.headMap(current.header().number());
    }

    private void deleteLeftovers(List<SegmentFile> all, RecoveryScan<?> scan) throws IOException {
        for (SegmentFile leftover : all.subList(0, all.size() - scan.segments().size())) {
            disk.delete(leftover.name());
        }
        disk.sync();
    }

    /**
     * Repairs the headers and ends of the segments, makes the last records durable, and returns the last file.
     *
     * @param mark the mark to write after the last record, or null
     */
    private DiskFile makeDurable(RecoveryScan<?> scan, @Nullable Mark mark) throws IOException {
        List<SegmentFile> used = scan.segments();
        allocator.neverReuse(scan.unreadable());
        for (SegmentFile segment : used) {
            SegmentHeader header = segment.header();
            if (header != null && header.isSparse()) {
                // A crash can leave holes, but a spare segment must have its disk space.
                allocator.neverReuse(Set.of(segment.number()));
            }
            if (segment.needsRepair()) {
                LOG.warn(inGroup("{} in {}: repairing a damaged copy of the header"), segment.name(), disk.location());
                segment.repair(disk);
            }
        }
        SegmentFile last = lastOf(scan);
        if (used.size() > 1) {
            writeMissingEnd(scan, used.get(used.size() - 2), last);
        }
        DiskFile file = disk.openForBlocks(last.name());
        try {
            SegmentTail tail = new SegmentTail(disk, file, last.segmentId());
            if (mark != null) {
                tail.rewrite(scan.unproven(), mark);
            } else {
                tail.rewrite(scan.unproven());
            }
            return file;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private OpenSegment continueInLastSegment(RecoveryScan<?> scan, @Nullable Mark mark) throws IOException {
        return new OpenSegment(requireNonNull(lastOf(scan).header()), makeDurable(scan, mark));
    }

    private SegmentHeader nextHeader(
            RecoveryScan<?> scan, int recordBytes, LogSummary summary, Promised promised, boolean salvage)
            throws IOException {
        long number = lastOf(scan).number() + 1;
        return new SegmentHeader(
                folder.owner(),
                number,
                folder.segmentId(number),
                allocator.capacityFor(recordBytes),
                scan.replay().nextSequence(),
                summary,
                promised,
                SegmentHeader.RECOVERED | (salvage ? SegmentHeader.SALVAGE : 0));
    }

    /** Continues the log in a new segment. Everything after the last intact record of the old one becomes invalid. */
    private OpenSegment continueInNewSegment(RecoveryScan<?> scan, SegmentHeader header, ByteBuffer firstRecords)
            throws IOException {
        try (DiskFile file = makeDurable(scan, null)) {
            OpenSegment next = allocator.create(header, firstRecords);
            writeEnd(lastOf(scan), file, scan.end(), header);
            return next;
        }
    }

    /**
     * Writes the end of the second-last segment if it is missing. A crash can happen between the creation of a segment
     * and the end of the previous one.
     */
    private void writeMissingEnd(RecoveryScan<?> scan, SegmentFile segment, SegmentFile next) throws IOException {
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

    private static void logDamage(String log, LogState state) {
        if (state.promised().isNothing() && state.salvage().isEmpty()) {
            return;
        }
        if (state.promised().certain().index() == 0) {
            LOG.info(
                    inGroup("the last write to {} is incomplete, as after a power failure. It counts as not"
                            + " acknowledged: the log ends with entry {} instead of {}"),
                    log,
                    state.lastIndex(),
                    state.promised().possible().index());
            return;
        }
        String afterGaps = state.salvage().stream()
                .map(part -> part.firstIndex() + ".." + part.lastIndex())
                .collect(Collectors.joining(", "));
        LOG.warn(
                inGroup("{} is damaged: entries after {} are missing, although it had entries up to {}. Intact"
                        + " entries after gaps: {}. The node votes as if it had all entries, and fetches the missing"
                        + " ones from other members"),
                log,
                state.lastIndex(),
                Math.max(state.lastIndex(), state.promised().certain().index()),
                afterGaps.isEmpty() ? "none" : afterGaps);
    }
}
