package io.jangada.storage.segment;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.spi.DiskFullException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.SegmentHeader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Creates segment files ahead of time: from spare segments, filled with zeros, or sparse.
 *
 * <p>A file gets the name of a segment only when its size and header are durable, so each segment has a complete header
 * after a crash. In a filled file, a sync changes no file metadata, which makes small writes faster. For large writes,
 * the zeros cost more than they save: the disk would get each byte twice.
 *
 * <p>For the journal thread only. An executor can fill the files.
 */
public final class SegmentAllocator implements Closeable {
    private static final int CHUNK_BYTES = 1 << 20;

    /** The first segment is small, so that a new node starts quickly and a small group uses little disk space. */
    private static final int FIRST_SEGMENT_BYTES = 4 << 20;

    /** A sparse file holds no disk space, so the disk must have room for this many segments above the reserve. */
    private static final int SEGMENTS_FOR_SPARSE = 16;

    private static final long MIN_MARGIN_BYTES = 8 << 20;

    private final Disk disk;
    private final int segmentBytes;
    private final long reserveBytes;
    private final SpareSegments spares;
    private final Executor executor;
    private @Nullable CompletableFuture<DiskFile> prepared;
    private boolean sparse;
    /** True if the latest preparation has failed for lack of space. */
    private boolean wasFull;

    public SegmentAllocator(Disk disk, int segmentBytes, long reserveBytes, SpareSegments spares, Executor executor) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.reserveBytes = reserveBytes;
        this.spares = spares;
        this.executor = executor;
    }

    /** Returns the usual size of a segment. */
    public int segmentBytes() {
        return segmentBytes;
    }

    /** Excludes these segments from reuse, because they have unreadable blocks or may have holes. */
    public void neverReuse(Set<Long> numbers) {
        spares.neverReuse(numbers);
    }

    /**
     * Starts to prepare the next file, if that has not happened yet and enough disk space remains.
     *
     * <p>This waits while the new file would leave less than half a segment for the state machine and the snapshots:
     * there can be more space when the file is needed. The file must not use the reserve either: the node would reject
     * commands, and no deletion could free that space.
     *
     * @param largeWrites whether a sparse file is better for the current load
     * @throws IOException if the preparation has failed, except for lack of space
     */
    public void prepare(boolean largeWrites) throws IOException {
        long needed = segmentBytes + Math.max(segmentBytes / 2L, reserveBytes);
        long surplus = prepared == null && spares.isEmpty() ? disk.usableBytes() - needed : 1;
        if (surplus > 0 && !wasFull) {
            try {
                start(segmentBytes, largeWrites && surplus / segmentBytes >= SEGMENTS_FOR_SPARSE);
            } catch (DiskFullException e) {
                wasFull = true;
            }
        }
    }

    /** Returns whether these bytes fit on the disk even while another program fills it. */
    public boolean hasPlenty(long bytes) {
        return disk.usableBytes() - bytes > Math.max(MIN_MARGIN_BYTES, reserveBytes / 2);
    }

    /**
     * Waits until the file of the next segment exists, and has the space for these bytes.
     *
     * @throws DiskFullException if that space is missing; nothing has changed then
     */
    public void awaitNext(long bytes, boolean mayBeSparse) throws IOException {
        // Larger writes extend the file, or need further ones.
        long further = bytes > segmentBytes - SegmentHeader.FIRST_RECORD_AT ? bytes + segmentBytes : 0;
        try {
            if (prepared != null && sparse && !mayBeSparse) {
                take().close();
                disk.delete(FileNames.NEXT_SEGMENT);
            }
            // Another attempt would only take the last space from other programs.
            requireFree(wasFull && prepared == null && spares.isEmpty() ? segmentBytes : 0);
            start(segmentBytes, false);
            DiskFile file = take();
            prepared = CompletableFuture.completedFuture(file);
            spares.setNextPrepared(true);
            wasFull = false;
        } catch (DiskFullException e) {
            wasFull = true;
            throw e;
        }
        requireFree(further);
    }

    private void requireFree(long bytes) throws DiskFullException {
        if (bytes > 0 && disk.usableBytes() < bytes) {
            throw new DiskFullException("Cannot write the log in " + disk.location() + ": it needs " + bytes
                    + " bytes, and there is no space left on device. Free some space");
        }
    }

    /** Classifies a failed write of zeros, or a failed creation. The texts of the system depend on its language. */
    private IOException classified(IOException failure, long bytes) {
        if (!FileErrors.isDiskFull(failure) && disk.usableBytes() >= Math.min(bytes, CHUNK_BYTES)) {
            return failure;
        }
        IOException full = new DiskFullException(String.valueOf(failure.getMessage()));
        full.initCause(failure);
        return full;
    }

    /** Returns whether a filled file exists, or the disk space for the next segment and these other bytes. */
    public boolean canCreate(long otherBytes) {
        return (prepared == null ? !spares.isEmpty() : !sparse) || disk.usableBytes() - otherBytes > segmentBytes;
    }

    private void start(int bytes, boolean withHoles) throws IOException {
        if (prepared == null) {
            spares.setNextPrepared(true);
            sparse = withHoles;
            long from = withHoles ? Blocks.startOf(bytes - 1L) : 0;
            prepared = CompletableFuture.supplyAsync(() -> fill(from, bytes), executor);
        }
        if (prepared.isCompletedExceptionally()) {
            take();
        }
    }

    private DiskFile fill(long from, int bytes) {
        try {
            String spare = bytes == segmentBytes ? spares.take() : null;
            if (spare != null) {
                disk.rename(spare, FileNames.NEXT_SEGMENT);
                disk.sync(); // the old name must be gone before the file gets the name of a segment
                return disk.openForBlocks(FileNames.NEXT_SEGMENT);
            }
            createNext();
            DiskFile file = disk.openForBlocks(FileNames.NEXT_SEGMENT);
            try {
                zero(file, from, bytes);
                file.force(true);
                return file;
            } catch (DiskFullException e) {
                file.close();
                disk.delete(FileNames.NEXT_SEGMENT);
                throw e;
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void createNext() throws IOException {
        DiskFile created;
        try {
            created = disk.create(FileNames.NEXT_SEGMENT);
        } catch (IOException e) {
            throw classified(e, Blocks.BYTES);
        }
        created.close();
    }

    /**
     * Writes zeros to an unused part of a file, which must not be empty.
     *
     * @throws DiskFullException if the disk is full. The content of that part is then unknown, and irrelevant
     */
    public void zero(DiskFile file, long from, long to) throws IOException {
        ByteBuffer zeros = disk.allocate((int) Math.min(CHUNK_BYTES, to - from));
        for (long at = from; at < to; at += zeros.capacity()) {
            try {
                file.write(zeros.clear().limit((int) Math.min(zeros.capacity(), to - at)), at);
            } catch (IOException e) {
                throw classified(e, zeros.capacity());
            }
        }
    }

    /**
     * Returns the capacity of a segment that must hold a record of this length.
     *
     * @throws IOException if no segment can hold it
     */
    public long capacityFor(long recordBytes) throws IOException {
        long needed = SegmentHeader.FIRST_RECORD_AT + recordBytes + Mark.ROOM;
        if (needed > SegmentHeader.MAX_CAPACITY) {
            throw new IOException("cannot write a record of " + recordBytes + " bytes: a segment has at most "
                    + SegmentHeader.MAX_CAPACITY + " bytes. Propose smaller commands");
        }
        return Math.max(segmentBytes, needed);
    }

    /** Returns the capacity of the first segment of a new log. */
    public long firstCapacity() {
        return Math.min(segmentBytes, FIRST_SEGMENT_BYTES);
    }

    /** Durably creates the segment with this header. All earlier records must be durable. */
    public OpenSegment create(SegmentHeader header) throws IOException {
        return create(header, ByteBuffer.allocate(0));
    }

    /** Durably creates a segment that starts with these records. It never exists without them. */
    public OpenSegment create(SegmentHeader header, ByteBuffer records) throws IOException {
        start((int) Math.min(segmentBytes, header.capacity()), false);
        DiskFile file = take();
        try {
            if (header.capacity() > segmentBytes) {
                zero(file, Blocks.startOf(segmentBytes), header.capacity());
            }
            OpenSegment segment = new OpenSegment(sparse ? header.asSparse() : header, file);
            SegmentFile.writeHeader(disk, file, segment.header());
            if (records.hasRemaining()) {
                ByteBuffer blocks = disk.allocate((int) Blocks.roundUp(records.remaining()));
                file.write(blocks.put(records.duplicate()).clear(), SegmentHeader.FIRST_RECORD_AT);
            }
            file.force(true);
            disk.rename(FileNames.NEXT_SEGMENT, segment.name());
            disk.sync();
            // An open file keeps its old name in errors.
            file.close();
            return new OpenSegment(segment.header(), disk.openForBlocks(segment.name()));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private DiskFile take() throws IOException {
        CompletableFuture<DiskFile> ready = prepared;
        if (ready == null) {
            throw new IllegalStateException("no segment is being prepared");
        }
        prepared = null;
        spares.setNextPrepared(false);
        try {
            return ready.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException io && io.getCause() instanceof DiskFullException full) {
                throw full;
            }
            throw new IOException("cannot prepare the next segment: " + e.getMessage(), e);
        }
    }

    /** Waits for a file in preparation and closes it. The next start deletes it. */
    @Override
    public void close() throws IOException {
        try {
            if (prepared != null) {
                take().close();
            }
        } catch (DiskFullException e) {
            wasFull = true;
        }
    }
}
