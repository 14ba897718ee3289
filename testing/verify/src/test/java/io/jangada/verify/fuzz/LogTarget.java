package io.jangada.verify.fuzz;

import static io.jangada.verify.fuzz.Samples.FOLDER;
import static io.jangada.verify.fuzz.Samples.LOG_OPTIONS;
import static io.jangada.verify.fuzz.Samples.OWNER;

import io.jangada.api.internal.EntryCodec;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.NodeParsers;
import io.jangada.storage.LogInspection;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of a log, as recovery, reads and {@code jangada log} use them.
 *
 * <p>A segment is mostly zeros, so an input has only the headers and records, one in each piece. The target writes them
 * to their offsets and repairs their checksums, unless the flags in the kind of a piece prevent that.
 */
final class LogTarget implements FuzzTarget {
    /** The piece is the header of the next segment. */
    private static final int SEGMENT = 1;
    /** The record starts at the next block, as a mark does. */
    private static final int AT_BLOCK = 2;

    private static final int DAMAGED_HEADER = 4;
    private static final int DAMAGED_BODY = 8;
    /** The length and the entries stay as they are. For a segment: the previous segment is missing. */
    private static final int OTHER_LENGTH = 16;
    /** The piece replaces both copies of the identity. */
    private static final int IDENTITY = 32;

    private static final int IDENTITY_BYTES = 40;
    private static final int MAX_SEGMENTS = 4;

    @Override
    public List<byte[]> startInputs() throws IOException {
        HardState vote = new HardState(2, Samples.TWO);
        WriteBatch first = new WriteBatch(1, vote, WriteBatch.KEEP_ALL, Samples.entries(1, 1));
        WriteBatch second = new WriteBatch(2, null, WriteBatch.KEEP_ALL, Samples.entries(5, 1));
        WriteBatch third = new WriteBatch(3, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(9, 2)));
        WriteBatch truncation = new WriteBatch(3, null, 6, List.of(Entry.noOp(7, 2)));
        WriteBatch compaction = new WriteBatch(4, null, new LogBase(2, 1, false), WriteBatch.KEEP_ALL, List.of());
        WriteBatch reset = new WriteBatch(2, null, new LogBase(20, 2, true), WriteBatch.KEEP_ALL, List.of());

        List<Piece> damaged = piecesOf(written(new MemoryDisk(), first, second, third));
        damaged.set(2, Pieces.piece(DAMAGED_BODY, damaged.get(2).bytes()));
        WriteBatch repair = new WriteBatch(
                1, null, null, WriteBatch.KEEP_ALL, second.entries(), null, WriteBatch.SalvageFate.ADOPT);
        List<Piece> withIdentity = piecesOf(written(new MemoryDisk(), first));
        byte[] identity = Samples.read(written(new MemoryDisk()), FileNames.IDENTITY);
        withIdentity.add(Pieces.piece(IDENTITY, Arrays.copyOf(identity, IDENTITY_BYTES)));
        return Stream.of(
                        withIdentity,
                        piecesOf(written(new MemoryDisk(), first, second, truncation, compaction)),
                        piecesOf(written(new MemoryDisk(), first, reset)),
                        damaged,
                        // The repair succeeds only if recovery has accepted the checksums of the other records.
                        piecesOf(written(folderOf(damaged), repair)))
                .map(Pieces::join)
                .toList();
    }

    static Disk written(Disk disk, WriteBatch... batches) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, LOG_OPTIONS)) {
            for (WriteBatch batch : batches) {
                log.write(batch);
                log.sync();
            }
            log.writeCheckpoint(0);
            log.sync();
        }
        return disk;
    }

    static List<Piece> piecesOf(Disk disk) throws IOException {
        List<Piece> pieces = new ArrayList<>();
        for (String name : FileNames.segmentsIn(disk.list())) {
            byte[] file = Samples.read(disk, name);
            long id = FOLDER.segmentId(FileNames.numberOf(name));
            pieces.add(Pieces.piece(SEGMENT, Arrays.copyOf(file, SegmentHeader.BYTES)));
            int at = SegmentHeader.FIRST_RECORD_AT;
            while (at + RecordHeader.BYTES <= file.length) {
                RecordHeader header = RecordHeader.decode(ByteBuffer.wrap(file), at, id + at);
                if (header != null) {
                    byte[] record = Arrays.copyOfRange(file, at, at + RecordHeader.BYTES + header.bodyLength());
                    boolean intact = header.bodyChecksum()
                            == Checksum.of(ByteBuffer.wrap(record), RecordHeader.BYTES, header.bodyLength());
                    pieces.add(Pieces.piece(
                            (header.has(RecordHeader.MARK) ? AT_BLOCK : 0) | (intact ? 0 : DAMAGED_BODY), record));
                }
                at += header == null ? RecordHeader.ALIGNMENT : header.size();
            }
        }
        return pieces;
    }

    static Disk folderOf(List<Piece> pieces) throws IOException {
        Disk disk = new MemoryDisk();
        FOLDER.stage(disk);
        FolderIdentity.publish(disk);
        ByteBuffer segment = ByteBuffer.allocate(0);
        long number = 0;
        for (Piece piece : pieces) {
            if (piece.has(IDENTITY)) {
                Samples.write(
                        disk,
                        FileNames.IDENTITY,
                        twice(piece, IDENTITY_BYTES, 2 * Blocks.BYTES).array());
            } else if (!piece.has(SEGMENT)) {
                putRecord(piece, segment, FOLDER.segmentId(number));
            } else if (number < MAX_SEGMENTS) {
                if (number > 0 && !piece.has(OTHER_LENGTH)) {
                    Samples.write(disk, FileNames.segment(number), segment.array());
                }
                number++;
                segment = twice(piece, SegmentHeader.BYTES, LOG_OPTIONS.segmentBytes());
            }
        }
        if (number > 0) {
            Samples.write(disk, FileNames.segment(number), segment.array());
        }
        return disk;
    }

    /** Returns a file that has this header in each of its first two blocks. Its position is after these blocks. */
    private static ByteBuffer twice(Piece piece, int headerBytes, int fileBytes) {
        byte[] header = Pieces.withChecksum(Arrays.copyOf(piece.bytes(), headerBytes));
        ByteBuffer file = ByteBuffer.allocate(fileBytes);
        file.put(0, header, 0, piece.has(DAMAGED_HEADER) ? 1 : headerBytes);
        file.put(Blocks.BYTES, header, 0, piece.has(DAMAGED_BODY) ? 1 : headerBytes);
        return file.position(2 * Blocks.BYTES);
    }

    private static void putRecord(Piece piece, ByteBuffer segment, long segmentId) {
        int at = piece.has(AT_BLOCK) ? (int) Blocks.roundUp(segment.position()) : segment.position();
        int bodyBytes = Math.max(0, piece.length() - RecordHeader.BYTES);
        if (at + RecordHeader.sizeOf(bodyBytes) > segment.capacity()) {
            return;
        }
        segment.put(at, piece.bytes()).position(at + RecordHeader.sizeOf(bodyBytes));
        if (!piece.has(OTHER_LENGTH)) {
            segment.putInt(at + 8, bodyBytes);
            numberEntries(segment.slice(at, RecordHeader.BYTES + bodyBytes));
        }
        int bodyChecksum = Checksum.of(segment, at + RecordHeader.BYTES, bodyBytes);
        segment.putInt(at + 12, piece.has(DAMAGED_BODY) ? ~bodyChecksum : bodyChecksum);
        int checksum = Checksum.of(segment.putLong(at, segmentId + at), at, RecordHeader.BYTES);
        segment.putInt(at, RecordHeader.MAGIC).putInt(at + 4, piece.has(DAMAGED_HEADER) ? ~checksum : checksum);
    }

    /** Gives the entries the indexes and the term in the header. The fuzzer rarely changes both in the same way. */
    private static void numberEntries(ByteBuffer record) {
        long index = record.getLong(32);
        long at = (long) RecordHeader.BYTES + RecordBody.prefixLength(record.getInt(52));
        while (at + EntryCodec.HEADER_BYTES <= record.limit()) {
            record.putLong((int) at + 5, record.getLong(40)).putLong((int) at + 13, index++);
            at += EntryCodec.HEADER_BYTES + Integer.toUnsignedLong(record.getInt((int) at));
        }
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Disk disk = folderOf(Pieces.split(input));
        boolean inspected = Rejection.passes(IOException.class, () -> {
            try (LogInspection inspection = LogInspection.open(disk)) {
                inspection.segments();
            }
        });
        // The second start reads what the recovery of the first one has written.
        boolean started = Rejection.passes(IOException.class, () -> {
            startAndRead(disk);
            startAndRead(disk);
        });
        return inspected && started;
    }

    private static void startAndRead(Disk disk) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, LOG_OPTIONS)) {
            LogState state = log.recovered();
            List<Entry> entries = new ArrayList<>(log.read(state.firstIndex(), state.lastIndex(), Integer.MAX_VALUE));
            if (entries.size() != state.lastIndex() - state.firstIndex() + 1) {
                throw new AssertionError("The log " + state + " has the entries " + entries);
            }
            for (Salvage part : state.salvage()) {
                entries.addAll(log.read(part.firstIndex(), part.lastIndex(), Integer.MAX_VALUE));
            }
            entries.forEach(entry -> NodeParsers.readPayload(entry, log));
        }
    }

    /** The files in memory count too. */
    @Override
    public long fixedBytes() {
        return 2 << 20;
    }
}
