package io.jangada.storage.segment;

import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.SegmentHeader;

/**
 * The segment to which the log is written, with its open file.
 *
 * @param sparse whether the file was created without disk space for its records
 */
public record OpenSegment(SegmentHeader header, DiskFile file, boolean sparse) {

    String name() {
        return FileNames.segment(header.number());
    }
}
