package io.jangada.storage.inspect;

import io.jangada.api.internal.EntryCodec;
import io.jangada.api.internal.EntryFormatException;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.ScannedRecord;
import io.jangada.storage.segment.SegmentFile;
import io.jangada.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads a segment once and reports each record and each damaged place. Changes nothing. */
public final class SegmentInspection {
    private static final int WINDOW_BYTES = 1 << 20;

    private final Disk disk;
    private final SegmentFile segment;
    private final FolderKind kind;
    private final Findings findings;
    private long records;
    private long firstSequence;
    private long lastSequence;
    private long endOffset;

    /** Receives the findings in the order of the file. */
    public interface Findings {
        /**
         * Reports an intact record.
         *
         * @param description its content in words
         */
        void record(ScannedRecord record, String description);

        /**
         * Reports a place where records are missing or damaged.
         *
         * @param bytes the distance to the next intact header, 0 if it is unknown
         * @param sequence the number of the first missing record
         */
        void damage(long offset, long bytes, String problem, long sequence);
    }

    public SegmentInspection(Disk disk, FolderKind kind, SegmentFile segment, Findings findings) {
        this.kind = kind;
        this.disk = disk;
        this.segment = segment;
        this.findings = findings;
        SegmentHeader header = segment.header();
        this.lastSequence = header == null ? 0 : header.firstSequence() - 1;
        this.endOffset = SegmentHeader.FIRST_RECORD_AT;
    }

    /**
     * Reads the segment.
     *
     * @param limit the first sequence number of the next segment, {@link Long#MAX_VALUE} if it is unknown
     */
    public void run(long limit) throws IOException {
        int windowBytes = (int) Math.min(WINDOW_BYTES, Math.max(Blocks.BYTES, segment.end()));
        try (DiskFile file = disk.open(segment.name())) {
            SegmentScanner scanner = new SegmentScanner(
                            disk, file, segment.segmentId(), segment.end(), disk.allocate(windowBytes))
                    .of(kind);
            boolean more = true;
            while (more) {
                more = step(scanner, limit);
            }
        }
        if (limit != Long.MAX_VALUE && lastSequence + 1 < limit) {
            findings.damage(endOffset, 0, "records are missing", lastSequence + 1);
        }
    }

    private boolean step(SegmentScanner scanner, long limit) throws IOException {
        ScannedRecord record = scanner.next();
        RecordHeader header = record == null ? null : record.header();
        if (header == null || isMisplaced(header)) {
            long at = record == null ? scanner.position() : record.position();
            String problem = record == null ? scanner.defect() : "a record that belongs to another offset";
            header = scanner.find(lastSequence + 1);
            if (header == null || isBeyond(header, limit)) {
                return false;
            }
            long found = scanner.position();
            record = scanner.next();
            if (record == null) {
                // The body is damaged, but the header contains its length.
                found += header.size();
                scanner.from(Math.min(found, segment.end()));
            }
            boolean isPadding =
                    record != null && header.has(RecordHeader.TABLE) && header.sequence() == lastSequence + 1;
            if (!isPadding) {
                findings.damage(at, found - at, withoutHeader(problem), lastSequence + 1);
            }
        } else if (header.lastSequence() > lastSequence + (header.isRecord() ? 1 : 0)) {
            findings.damage(endOffset, 0, "records are missing", lastSequence + 1);
        }
        if (isBeyond(header, limit)) {
            return false;
        }
        lastSequence = Math.max(lastSequence, header.lastSequence());
        if (record != null && header.isRecord()) {
            report(record);
        }
        return !header.isEnd();
    }

    /** Removes the fields of the record header from the text. */
    private static String withoutHeader(String problem) {
        int fields = problem.indexOf(": RecordHeader[");
        return fields < 0 ? problem : problem.substring(0, fields);
    }

    private boolean isMisplaced(RecordHeader header) {
        return header.isRecord() && header.sequence() <= lastSequence;
    }

    private static boolean isBeyond(RecordHeader header, long limit) {
        return !header.isEnd() && header.sequence() >= limit;
    }

    private void report(ScannedRecord record) throws IOException {
        RecordHeader header = record.header();
        records++;
        firstSequence = firstSequence == 0 ? header.sequence() : firstSequence;
        endOffset = record.position() + header.size();
        String description;
        try {
            description = describe(record);
        } catch (EntryFormatException | IllegalArgumentException e) {
            description = "invalid content: " + e.getMessage();
        }
        findings.record(record, description);
    }

    private static String describe(ScannedRecord record) throws IOException {
        if (record.header().has(RecordHeader.TABLE)) {
            return "table of " + record.header().count() + " groups";
        }
        List<String> parts = new ArrayList<>();
        int flags = record.header().flags();
        ByteBuffer body = record.body();
        HardState state = RecordBody.hardStateIn(body, flags);
        if (state != null) {
            parts.add("term " + state.term()
                    + (state.votedFor().isNone() ? ", no vote" : ", vote for " + state.votedFor()));
        }
        LogBase base = RecordBody.baseIn(body, flags);
        if (base != null) {
            parts.add((base.reset() ? "reset to " : "compacted up to ") + base.index() + "@" + base.term());
        }
        long truncateAfter = RecordBody.truncateAfterIn(body, flags);
        if (truncateAfter != WriteBatch.KEEP_ALL) {
            parts.add("truncated after " + truncateAfter);
        }
        Promised promised = RecordBody.promisedIn(body, flags);
        if (!promised.isNothing()) {
            parts.add("may have acknowledged entries up to "
                    + promised.possible().index() + "@" + promised.possible().term());
        }
        if (record.header().has(RecordHeader.ADOPT)) {
            parts.add("continues with the intact entries after the first gap");
        }
        if (record.header().has(RecordHeader.DROP)) {
            parts.add("discards the intact entries after gaps");
        }
        if (record.header().isCheckpoint()) {
            long committed = record.header().firstIndex();
            parts.add("checkpoint"
                    + (committed == 0
                            ? ""
                            : ", committed up to " + committed + "@"
                                    + record.header().term()));
        }
        String entries = entries(record);
        if (!entries.isEmpty()) {
            parts.add(record.header().has(RecordHeader.MOVED) ? "copy of " + entries : entries);
        }
        return String.join("; ", parts);
    }

    private static String entries(ScannedRecord record) throws IOException {
        RecordHeader header = record.header();
        long bytes = 0;
        int[] counts = new int[EntryKinds.NAMES.size()];
        int at = RecordBody.prefixLength(header.flags());
        for (int i = 0; i < header.count(); i++) {
            int size = EntryCodec.sizeAt(record.body(), at);
            bytes += size - EntryCodec.HEADER_BYTES;
            counts[EntryKinds.of(record.body().get(at + EntryKinds.TYPE_AT))]++;
            at += size;
        }
        return EntryKinds.describe(counts, bytes);
    }

    /** Returns the number of intact records. */
    public long records() {
        return records;
    }

    /** Returns the number of the first intact record, 0 if there is none. */
    public long firstSequence() {
        return firstSequence;
    }

    /** Returns the highest number of a record that any header mentions. */
    public long lastSequence() {
        return lastSequence;
    }

    /** Returns the offset after the last intact record. */
    public long endOffset() {
        return endOffset;
    }

    /** The number of entries of each type in a record, in words. */
    private static final class EntryKinds {
        static final int TYPE_AT = 4;
        static final List<String> NAMES =
                List.of("no-op", "command", "membership", "restore record", "entry of an unknown type");

        private EntryKinds() {}

        static int of(byte code) {
            return code >= 0 && code < NAMES.size() - 1 ? code : NAMES.size() - 1;
        }

        static String describe(int[] counts, long bytes) {
            List<String> parts = new ArrayList<>();
            for (int kind = 0; kind < counts.length; kind++) {
                if (counts[kind] > 0) {
                    parts.add(counts[kind] + " " + NAMES.get(kind)
                            + (counts[kind] > 1 && kind < NAMES.size() - 1 ? "s" : ""));
                }
            }
            return parts.isEmpty() ? "" : String.join(", ", parts) + " of " + bytes + " bytes";
        }
    }
}
