package io.jangada.storage.segment;

import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.SegmentHeader;

/** The segment to which the log is written, with its open file. */
public record OpenSegment(SegmentHeader header, DiskFile file) {

    String name() {
        return FileNames.segment(header.number());
    }
}
