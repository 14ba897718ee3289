package io.jangada.storage;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Salvage;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskLockedException;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.inspect.GroupRecords;
import io.jangada.storage.inspect.ReadOnlyDisk;
import io.jangada.storage.inspect.SegmentInspection;
import io.jangada.storage.recovery.RecoveredGroup;
import io.jangada.storage.recovery.RecoveredLog;
import io.jangada.storage.recovery.RecoveredSharedLog;
import io.jangada.storage.recovery.Recovery;
import io.jangada.storage.segment.ScannedRecord;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentFile;
import io.jangada.storage.segment.SpareSegments;
import io.jangada.storage.snapshot.StoredSnapshot;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the folder of a stopped node for administrators: its segments, records, snapshots and damage, and
 * the result of the next start.
 *
 * <p>For the folder {@code groups/<id>} of a stopped host, the segments are those of the shared log. The records, the
 * snapshots and the result are those of the group.
 *
 * <p>Holds the lock of the folder, so the node cannot start before {@link #close}. Not thread-safe.
 */
public final class LogInspection implements Closeable {
    private final ReadOnlyDisk disk;
    private final Closeable lock;
    private final FolderIdentity folder;
    private final @Nullable HostedFolder hosted;

    private LogInspection(ReadOnlyDisk disk, Closeable lock, FolderIdentity folder, @Nullable HostedFolder hosted) {
        this.hosted = hosted;
        this.disk = disk;
        this.lock = lock;
        this.folder = folder;
    }

    /**
     * A segment file.
     *
     * @param header what is wrong with its header, or an empty string
     * @param firstSequence the number of the first intact record, 0 if there is none
     * @param lastSequence the highest number of a record that any header mentions
     * @param usedBytes the offset after the last intact record
     */
    public record SegmentLine(
            String file,
            long bytes,
            String header,
            long records,
            long firstSequence,
            long lastSequence,
            long usedBytes,
            List<Hole> holes) {}

    /**
     * A place where records are missing or damaged.
     *
     * @param bytes the distance to the next intact header, 0 if it is unknown
     * @param sequence the number of the first missing record
     */
    public record Hole(String file, long offset, long bytes, String defect, long sequence) {}

    /**
     * A record.
     *
     * @param firstIndex the first of its entries, 0 if it has none
     * @param count the number of its entries
     * @param term the term of all its entries
     * @param does its content in words
     */
    public record RecordLine(
            String file, long offset, int bytes, long sequence, long firstIndex, int count, long term, String does) {}

    /**
     * A snapshot file.
     *
     * @param defect what is wrong with it, or an empty string if the whole snapshot is intact
     */
    public record SnapshotLine(String file, long bytes, long index, long term, String defect) {}

    /**
     * The result of the next start.
     *
     * @param log the log after the start, null if the start fails
     * @param refusal why the start fails, or an empty string
     */
    public record Verdict(@Nullable LogState log, String refusal) {

        /** Returns whether no entry is missing. */
        public boolean isWhole() {
            return log != null && log.salvage().isEmpty() && log.promised().isNothing();
        }

        /** Returns a description of each gap that other members must fill. */
        public List<String> gaps() {
            List<String> gaps = new ArrayList<>();
            if (log == null) {
                return gaps;
            }
            long end = log.lastIndex();
            for (Salvage part : log.salvage()) {
                LogPosition first = part.first();
                gaps.add("entries " + (end + 1) + ".." + (first.index() - 1) + ", before the intact entry "
                        + first.index() + "@" + first.term());
                end = part.lastIndex();
            }
            LogPosition possible = log.promised().possible();
            if (possible.index() > end) {
                gaps.add("entries " + (end + 1) + ".." + possible.index() + ", the last of which has term "
                        + possible.term());
            }
            return gaps;
        }
    }

    /** Opens this folder if it contains a log, or the folder {@code raft} in it. A server stores its log there. */
    public static LogInspection open(Path folder) throws IOException {
        HostedFolder hosted = HostedFolder.at(folder);
        return open(RealDisk.open(hosted == null ? logFolder(folder) : hosted.log()), hosted);
    }

    /**
     * Opens the folder of a log.
     *
     * @throws StorageRefusedException if it is in use
     */
    public static LogInspection open(Disk disk) throws IOException {
        return open(disk, null);
    }

    private static LogInspection open(Disk disk, @Nullable HostedFolder hosted) throws IOException {
        ReadOnlyDisk readOnly = new ReadOnlyDisk(disk);
        Closeable lock;
        try {
            lock = readOnly.lock(FileNames.LOCK);
        } catch (DiskLockedException e) {
            throw new StorageRefusedException(
                    disk.location(),
                    "a folder in use (" + e.getMessage() + ")",
                    "an unused folder",
                    "Stop that process first.");
        }
        try {
            FolderIdentity identity = FolderIdentity.load(readOnly);
            if ((identity.kind() == FolderKind.SHARED) != (hosted != null)) {
                throw new StorageRefusedException(
                        disk.location(),
                        identity.kind().description(),
                        "the folder of a node or of a group",
                        "For a group on a host, name its folder in the folder 'groups' of the host.");
            }
            return new LogInspection(readOnly, lock, identity, hosted);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the folder that contains the log: the given one, or {@code raft} in it. */
    public static Path logFolder(Path folder) throws IOException {
        Path inside = folder.resolve("raft");
        for (Path candidate : List.of(folder, inside)) {
            if (Files.isRegularFile(candidate.resolve(FileNames.IDENTITY))) {
                return candidate;
            }
        }
        throw new StorageRefusedException(
                folder.toString(),
                "no file " + FileNames.IDENTITY + ", neither there nor in " + inside,
                "the folder of a node that has run",
                "Name the folder with which the node was started.");
    }

    /**
     * Opens and closes the log of this folder, which makes the result of {@link #verdict} durable. Returns that log.
     *
     * @param folder as for {@link #open(Path)}
     */
    public static LogState repair(Path folder) throws IOException {
        try (StoppedLog log = StoppedLog.open(HostedFolder.at(folder) == null ? logFolder(folder) : folder, false)) {
            return log.log().recovered();
        }
    }

    public String location() {
        return hosted == null ? disk.location() : hosted.path().toString();
    }

    public LogIdentity owner() {
        return LogIdentity.of(folder.owner());
    }

    /** Returns the version of the log format. */
    public int version() {
        return FolderIdentity.VERSION;
    }

    /** Reads all segments, and returns them in order. */
    public List<SegmentLine> segments() throws IOException {
        List<SegmentLine> lines = new ArrayList<>();
        inspect(record -> {}, lines);
        return lines;
    }

    /** Passes on all intact records in order, including those that the log no longer needs. */
    public void records(Consumer<RecordLine> to) throws IOException {
        inspect(to, new ArrayList<>());
    }

    private void inspect(Consumer<RecordLine> records, List<SegmentLine> lines) throws IOException {
        List<SegmentFile> found = SegmentFile.in(disk, folder);
        Predicate<ScannedRecord> selected = hosted == null ? record -> true : new GroupRecords(hosted.group());
        for (int i = 0; i < found.size(); i++) {
            SegmentFile segment = found.get(i);
            SegmentHeader next = i + 1 < found.size() ? found.get(i + 1).header() : null;
            Lines findings = new Lines(segment.name(), selected, records, new ArrayList<>());
            SegmentInspection inspection = new SegmentInspection(disk, folder.kind(), segment, findings);
            inspection.run(next == null ? Long.MAX_VALUE : next.firstSequence());
            lines.add(new SegmentLine(
                    segment.name(),
                    segment.size(),
                    headerDefect(segment),
                    inspection.records(),
                    inspection.firstSequence(),
                    inspection.lastSequence(),
                    inspection.endOffset(),
                    findings.holes()));
        }
    }

    /** Converts the findings in one segment to lines. */
    private record Lines(String file, Predicate<ScannedRecord> selected, Consumer<RecordLine> records, List<Hole> holes)
            implements SegmentInspection.Findings {
        @Override
        public void record(ScannedRecord record, String description) {
            if (!selected.test(record)) {
                return;
            }
            RecordHeader header = record.header();
            records.accept(new RecordLine(
                    file,
                    record.position(),
                    header.size(),
                    header.sequence(),
                    header.isCheckpoint() ? 0 : header.firstIndex(),
                    header.count(),
                    header.isCheckpoint() ? 0 : header.term(),
                    description));
        }

        @Override
        public void damage(long offset, long bytes, String problem, long sequence) {
            holes.add(new Hole(file, offset, bytes, problem, sequence));
        }
    }

    private static String headerDefect(SegmentFile segment) {
        SegmentHeader header = segment.header();
        if (header == null) {
            return segment.defect();
        }
        if (segment.needsRepair()) {
            return "one of its two copies is damaged";
        }
        return header.capacity() == segment.size()
                ? ""
                : "the file has " + segment.size() + " bytes instead of " + header.capacity();
    }

    /** Reads all snapshots completely, and returns them in order, the oldest first. */
    public List<SnapshotLine> snapshots() throws IOException {
        if (hosted == null) {
            return snapshotsIn(disk, folder);
        }
        try {
            FolderIdentity replica = new FolderIdentity(
                    folder.owner(), recoverGroup(hosted).row().folderId());
            return snapshotsIn(StoppedLog.diskOf(hosted.path(), true), replica);
        } catch (CorruptLogException | StorageRefusedException e) {
            return List.of(); // only the log can identify the snapshots; the verdict has the reason
        }
    }

    private static List<SnapshotLine> snapshotsIn(Disk disk, FolderIdentity folder) throws IOException {
        List<SnapshotLine> lines = new ArrayList<>();
        for (String name : FileNames.snapshotsIn(disk.list())) {
            try {
                StoredSnapshot snapshot = StoredSnapshot.load(disk, folder, name);
                snapshot.verify(disk);
                lines.add(new SnapshotLine(
                        name,
                        snapshot.meta().sizeBytes(),
                        snapshot.meta().index(),
                        snapshot.meta().term(),
                        ""));
            } catch (IOException e) {
                lines.add(new SnapshotLine(name, 0, FileNames.indexOf(name), 0, String.valueOf(e.getMessage())));
            }
        }
        return lines;
    }

    /** Returns the result of the next start. */
    public Verdict verdict() throws IOException {
        try (SegmentAllocator allocator = newAllocator()) {
            if (hosted != null) {
                return new Verdict(recoverGroup(hosted).state(), "");
            }
            RecoveredLog recovered = new Recovery(disk, folder, allocator).run();
            recovered.segment().file().close();
            return new Verdict(recovered.state(), "");
        } catch (CorruptLogException | StorageRefusedException e) {
            return new Verdict(null, String.valueOf(e.getMessage()));
        }
    }

    private RecoveredGroup recoverGroup(HostedFolder of) throws IOException {
        try (SegmentAllocator allocator = newAllocator()) {
            RecoveredSharedLog recovered = new Recovery(disk, folder, allocator).runShared();
            recovered.segment().file().close();
            return recovered.groups().stream()
                    .filter(group -> group.row().group().equals(of.group()))
                    .findAny()
                    .orElseThrow(of::notInLog);
        }
    }

    private SegmentAllocator newAllocator() {
        int segmentBytes = LogOptions.DEFAULT.segmentBytes();
        return new SegmentAllocator(disk, segmentBytes, 0, new SpareSegments(disk, segmentBytes, 0), Runnable::run);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
