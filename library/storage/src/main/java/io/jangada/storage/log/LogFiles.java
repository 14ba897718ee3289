package io.jangada.storage.log;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentRemover;
import io.jangada.storage.segment.SpareSegments;
import java.util.Collection;
import java.util.concurrent.Executor;

/** The opened folder of a log, and the parts that create its segments. */
public record LogFiles(
        Disk disk,
        FolderIdentity folder,
        SpareSegments spares,
        SegmentAllocator allocator,
        Executor preparer,
        int bufferBytes) {

    /** Returns the remover for a log that has these segments before the current one. */
    public SegmentRemover newRemover(Collection<Long> segments) {
        return new SegmentRemover(disk, preparer, spares, segments);
    }
}
