package io.jangada.storage;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.log.LogFiles;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.log.SpaceMonitor;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SpareSegments;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Options for the files of a log. None of them affects durability.
 *
 * @param segmentBytes the size of a segment file, from 16 KiB to 1 GiB; a larger record gets a larger segment
 * @param writeBufferBytes the number of bytes to collect before a write, from 4 KiB to 256 MiB; a larger entry is still
 *     written at once
 * @param spareSegments the number of old segments to keep for reuse, from 0 to 64; others are deleted
 * @param folderIds supplies the random id of a new folder, and the random part of the identity of each state file
 * @param preparer creates new segments and removes old ones, about once for each segment; a simulation uses
 *     {@code Runnable::run}
 * @param reserveBytes the node rejects commands while the file system has less free space than this; the reserve always
 *     covers at least two segments and a snapshot
 */
public record LogOptions(
        int segmentBytes,
        int writeBufferBytes,
        int spareSegments,
        LongSupplier folderIds,
        Executor preparer,
        long reserveBytes) {

    /**
     * Segments of 64 MiB, writes of up to 4 MiB, two spare segments, a separate thread to prepare segments, and a
     * reserve of 256 MiB.
     */
    public static final LogOptions DEFAULT =
            new LogOptions(64 << 20, 4 << 20, 2, new SecureRandom()::nextLong, LogOptions::startThread, 256 << 20);

    private static final int MIN_SEGMENT_BYTES = 16 << 10;
    private static final int MIN_BUFFER_BYTES = 4 << 10;
    private static final int MAX_SPARES = 64;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;
    private static final int MAX_BUFFER_BYTES = 256 << 20;

    public LogOptions {
        if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
            throw new IllegalArgumentException("segmentBytes is " + segmentBytes + "; it must be from "
                    + MIN_SEGMENT_BYTES + " to " + MAX_SEGMENT_BYTES);
        }
        if (writeBufferBytes < MIN_BUFFER_BYTES || writeBufferBytes > MAX_BUFFER_BYTES) {
            throw new IllegalArgumentException("writeBufferBytes is " + writeBufferBytes + "; it must be from "
                    + MIN_BUFFER_BYTES + " to " + MAX_BUFFER_BYTES);
        }
        if (spareSegments < 0 || spareSegments > MAX_SPARES) {
            throw new IllegalArgumentException(
                    "spareSegments is " + spareSegments + "; it must be from 0 to " + MAX_SPARES);
        }
        if (reserveBytes < 0) {
            throw new IllegalArgumentException("reserveBytes is " + reserveBytes + "; it must be at least 0");
        }
    }

    public LogOptions withSegmentBytes(int bytes) {
        return new LogOptions(bytes, writeBufferBytes, spareSegments, folderIds, preparer, reserveBytes);
    }

    public LogOptions withWriteBufferBytes(int bytes) {
        return new LogOptions(segmentBytes, bytes, spareSegments, folderIds, preparer, reserveBytes);
    }

    public LogOptions withSpareSegments(int count) {
        return new LogOptions(segmentBytes, writeBufferBytes, count, folderIds, preparer, reserveBytes);
    }

    public LogOptions withReserveBytes(long bytes) {
        return new LogOptions(segmentBytes, writeBufferBytes, spareSegments, folderIds, preparer, bytes);
    }

    /** Returns options for simulations: the same calls write the same bytes, and no other thread is used. */
    public LogOptions deterministic(long folderId) {
        return new LogOptions(
                segmentBytes, writeBufferBytes, spareSegments, () -> folderId, Runnable::run, reserveBytes);
    }

    /** Opens or initializes a locked folder for a log with these options. */
    LogFiles openFolder(Disk disk, LogIdentity identity, FolderKind kind) throws IOException {
        SpareSegments spares = new SpareSegments(disk, segmentBytes, spareSegments);
        SegmentAllocator allocator =
                new SegmentAllocator(disk, segmentBytes, SpaceMonitor.withMargin(reserveBytes), spares, preparer);
        FolderIdentity folder = LogFolder.open(disk, identity.toOwner(), kind, folderIds, allocator);
        LogFolder.makePrivate(disk);
        spares.load();
        return new LogFiles(disk, folder, spares, allocator, preparer, writeBufferBytes);
    }

    /** Starts a new thread for each task. Tasks are rare, and so no idle thread has to be stopped. */
    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "jangada-log-prepare");
        thread.setDaemon(true);
        thread.start();
    }
}
