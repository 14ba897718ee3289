package io.jangada.storage.segment;

import io.jangada.storage.format.RecordHeader;
import java.nio.ByteBuffer;

/**
 * An intact record, mark or segment end.
 *
 * @param position the offset in the segment
 * @param body a part of the scanner's memory, valid until the next call of the scanner
 */
public record ScannedRecord(long position, RecordHeader header, ByteBuffer body) {}
