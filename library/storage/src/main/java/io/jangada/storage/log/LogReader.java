package io.jangada.storage.log;

import io.jangada.api.internal.EntryCodec;
import io.jangada.api.internal.EntryFormatException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.segment.ScannedRecord;
import io.jangada.storage.segment.SegmentScanner;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Reads entries while the log is being written, and checks each record again. Thread-safe.
 *
 * <p>A reader opens its own files. The last files stay open for the next reads.
 */
public final class LogReader implements Closeable {
    private static final int MIN_WINDOW_BYTES = 8 << 10;
    private static final int MAX_WINDOW_BYTES = 256 << 10;
    private static final int SMALL_SEGMENT_BYTES = 1 << 20;
    private static final int CHUNK_ENTRIES = 1 << 10;
    private static final int SHARED_IDLE_FILES = 8;
    private static final String REMEDY =
            ". A running node fetches the entry from another member. Replace the node only if that fails";

    /** An open file and the memory to read it. Only one thread uses it at a time. */
    private record ReadFile(long segment, DiskFile file, ByteBuffer window) {
        // A file in memory can be open twice, and buffers compare their content.
        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    private final Disk disk;
    private final FolderIdentity folder;
    private final Queue<ReadFile> idle;

    public LogReader(Disk disk, FolderIdentity folder) {
        this.disk = disk;
        this.folder = folder;
        this.idle = new ArrayBlockingQueue<>(folder.kind() == FolderKind.SHARED ? SHARED_IDLE_FILES : 1);
    }

    /** The result of one call so far, and its limits. */
    private static final class Collected {
        private final List<Entry> entries = new ArrayList<>();
        private final long toIndex;
        private long remainingBytes;
        private long next;

        Collected(long fromIndex, long toIndex, int maxBytes) {
            this.next = fromIndex;
            this.toIndex = toIndex;
            this.remainingBytes = maxBytes;
        }

        boolean accepts(int weight) {
            return next <= toIndex && (entries.isEmpty() || weight <= remainingBytes);
        }

        void add(Entry entry) {
            entries.add(entry);
            remainingBytes -= entry.weight();
            next++;
        }
    }

    /**
     * Reads entries as specified by {@link Storage#read}. All returned entries were in the log at the same time.
     *
     * @throws CorruptLogException if a record is damaged
     */
    public List<Entry> read(LogIndex index, long fromIndex, long toIndex, int maxBytes) throws IOException {
        Collected collected = new Collected(fromIndex, toIndex, maxBytes);
        long generation = -1;
        boolean more = fromIndex <= toIndex;
        while (more) {
            LogIndex.Location location = index.find(collected.next, CHUNK_ENTRIES);
            boolean truncatedMeanwhile = generation >= 0 && generation != location.generation();
            if (truncatedMeanwhile) {
                break; // later entries may belong to another history of the log
            }
            generation = location.generation();
            long before = collected.next;
            boolean full = location.segment() == 0
                    ? addAll(location.entries(), collected)
                    : readUnlessRemoved(index, location, collected);
            more = !full && collected.next > before && collected.next <= toIndex;
        }
        return collected.entries;
    }

    /** Adds the entries. Returns true if a limit was reached. */
    private static boolean addAll(List<Entry> entries, Collected into) {
        for (Entry entry : entries) {
            if (!into.accepts(entry.weight())) {
                return true;
            }
            into.add(entry);
        }
        return false;
    }

    /** Reads entries from a segment, which a compaction may remove at any time. Returns true to end the call. */
    private boolean readUnlessRemoved(LogIndex index, LogIndex.Location location, Collected into) throws IOException {
        try {
            return readSegment(location, into);
        } catch (IOException e) {
            if (index.isOutdated(location, into.next)) {
                return true;
            }
            LogIndex.Location current = index.find(into.next, CHUNK_ENTRIES);
            if (current.segment() == location.segment()) {
                throw e.getCause() instanceof NoSuchFileException
                        ? new CorruptLogException(
                                disk.location(),
                                FileNames.segment(location.segment()),
                                0,
                                "the file is missing" + REMEDY)
                        : e;
            }
            // A shared log has moved the entries, or they have been removed since the check above.
            return current.segment() == 0
                    || current.generation() != location.generation()
                    || readUnlessRemoved(index, current, into);
        }
    }

    private boolean readSegment(LogIndex.Location location, Collected into) throws IOException {
        ReadFile file = borrow(location.segment());
        try {
            boolean full = scan(file, location, into);
            giveBack(file);
            return full;
        } catch (IOException | RuntimeException e) {
            file.file().close();
            throw e;
        }
    }

    /** Closes the idle files of the segments before this one. An open file would keep its disk space. */
    public void closeBefore(long firstSegment) throws IOException {
        if (idle.isEmpty()) {
            return;
        }
        for (ReadFile file : idle.toArray(new ReadFile[0])) {
            if (file.segment() < firstSegment && idle.remove(file)) {
                file.file().close();
            }
        }
    }

    private boolean scan(ReadFile file, LogIndex.Location location, Collected into) throws IOException {
        // In a shared log, a location has only one record.
        long ahead = folder.kind() == FolderKind.SHARED ? 0 : Math.max(0, into.remainingBytes);
        long windowBytes = Math.min(MAX_WINDOW_BYTES, MIN_WINDOW_BYTES + ahead);
        SegmentScanner scanner = new SegmentScanner(
                        disk,
                        file.file(),
                        folder.segmentId(file.segment()),
                        file.file().size(),
                        file.window().duplicate())
                .of(folder.kind())
                .from(location.position());
        scanner.readAtMost((int) windowBytes);
        while (into.next <= location.lastIndex()) {
            ScannedRecord record = scanner.next();
            if (record == null) {
                throw new CorruptLogException(
                        disk.location(),
                        FileNames.segment(file.segment()),
                        scanner.position(),
                        scanner.defect() + "; cannot read entry " + into.next + REMEDY);
            }
            try {
                if (addEntries(record, location.lastIndex(), into)) {
                    return true;
                }
            } catch (EntryFormatException e) {
                throw new CorruptLogException(
                        disk.location(),
                        FileNames.segment(file.segment()),
                        record.position(),
                        String.valueOf(e.getMessage()));
            }
        }
        return false;
    }

    private static boolean addEntries(ScannedRecord record, long lastIndex, Collected into) throws IOException {
        ByteBuffer body = record.body();
        RecordHeader header = record.header();
        int at = RecordBody.prefixLength(header.flags());
        for (long entry = header.firstIndex();
                entry < header.firstIndex() + header.count() && entry <= lastIndex;
                entry++) {
            int size = EntryCodec.sizeAt(body, at);
            if (entry == into.next) {
                if (!into.accepts(Entry.weightOf(size - EntryCodec.HEADER_BYTES))) {
                    return true;
                }
                into.add(EntryCodec.decode(body.position(at)));
            }
            at += size;
        }
        return false;
    }

    private ReadFile borrow(long segment) throws IOException {
        ReadFile file = idle.poll();
        if (file != null && file.segment() == segment) {
            return file;
        }
        if (file != null) {
            file.file().close();
        }
        DiskFile opened = disk.open(FileNames.segment(segment));
        // All segments have about the same size, so the window fits the next ones too.
        ByteBuffer window = file != null ? file.window() : disk.allocate(windowBytes(opened));
        return new ReadFile(segment, opened, window);
    }

    private static int windowBytes(DiskFile file) throws IOException {
        // The window stays allocated, and a process can have thousands of logs with small segments.
        int limit = file.size() < SMALL_SEGMENT_BYTES ? MAX_WINDOW_BYTES / 4 : MAX_WINDOW_BYTES;
        return (int) Math.min(limit, Blocks.roundUp(Math.max(1, file.size())));
    }

    private void giveBack(ReadFile file) throws IOException {
        if (!idle.offer(file)) {
            file.file().close();
        }
    }

    @Override
    public void close() throws IOException {
        closeBefore(Long.MAX_VALUE);
    }
}
