package io.jangada.verify.fuzz;

import static io.jangada.verify.fuzz.Samples.LOG_OPTIONS;
import static io.jangada.verify.fuzz.Samples.OWNER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.snapshot.SnapshotFingerprint;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Snapshots: stored files, unfinished ones, and exports. An export is stored like a snapshot from a leader.
 *
 * <p>An input has a header, the stream or manifest, and the state files, each in one piece. The kind of the first piece
 * selects the format. The target adds the checksums and fingerprints.
 */
final class SnapshotTarget implements FuzzTarget {
    private static final int STORED = 0;
    private static final int UNFINISHED = 1;
    private static final int EXPORTED = 2;
    private static final int KINDS = 3;

    private static final int CHUNK_BYTES = 64;
    private static final SnapshotOptions OPTIONS = SnapshotOptions.DEFAULT.withChunkBytes(CHUNK_BYTES);
    private static final MembershipAt MEMBERS = new MembershipAt(3, Samples.MEMBERSHIP);
    private static final int MIN_STORED_HEADER_BYTES = 92;
    private static final int MIN_EXPORTED_HEADER_BYTES = 68;
    /** The offset in a manifest of the identity of the first file, if its name has one letter. */
    private static final int FIRST_IDENTITY_AT = 26;

    private record State(List<StateFile> files) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write("state".repeat(20).getBytes(UTF_8));
        }

        @Override
        public void close() {}
    }

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        List<StateFile> files = List.of(StateFile.of("a", new byte[70]), StateFile.of("empty", new byte[0]));
        List<StateFile> withoutDigest = List.of(files.get(0).withoutDigest(), files.get(1));
        for (State state : List.of(new State(List.of()), new State(files), new State(withoutDigest))) {
            Disk disk = new MemoryDisk();
            try (SegmentedLog log = SegmentedLog.open(disk, OWNER, LOG_OPTIONS);
                    SnapshotFiles store = SnapshotFiles.open(log, OPTIONS)) {
                SnapshotMeta meta = store.take(4, 2, MEMBERS, state);
                byte[] all = store.read(meta, 0, Integer.MAX_VALUE);
                int end = meta.inFiles() ? meta.manifestBytes() : all.length;
                Piece content = Pieces.piece(0, Arrays.copyOf(all, end));
                Piece parts = Pieces.piece(0, Arrays.copyOfRange(all, end, all.length));
                byte[] stored = headerOf(Samples.read(disk, FileNames.snapshot(meta)));
                byte[] exported = headerOf(PortableSnapshot.export(store, meta).readAllBytes());
                inputs.add(Pieces.join(Pieces.piece(STORED, stored), content, parts, Pieces.piece(0, new byte[0])));
                inputs.add(Pieces.join(Pieces.piece(UNFINISHED, stored), content, parts));
                inputs.add(Pieces.join(Pieces.piece(EXPORTED, exported), content, parts));
            }
        }
        return inputs;
    }

    private static byte[] headerOf(byte[] file) {
        return Arrays.copyOf(file, ByteBuffer.wrap(file).getInt(12));
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        List<Piece> pieces = Pieces.split(input);
        if (pieces.size() < 2) {
            return false;
        }
        Piece header = pieces.get(0);
        byte[] content = pieces.get(1).bytes();
        List<Piece> parts = pieces.subList(2, Math.min(pieces.size(), 5));
        return header.kind() % KINDS == EXPORTED
                ? acceptsExport(header, content, parts)
                : acceptsFile(header, content, parts);
    }

    /** Returns a header with its length, its fingerprint and its checksum. A high kind keeps the first two. */
    private static ByteBuffer repaired(Piece header, int minBytes, int fingerprintAt, byte[] content) {
        byte[] bytes = Arrays.copyOf(header.bytes(), Math.max(minBytes, header.length()));
        if (header.kind() < 128) {
            ByteBuffer.wrap(bytes).putInt(12, bytes.length).putLong(fingerprintAt, SnapshotFingerprint.of(content));
        }
        return ByteBuffer.wrap(Pieces.withChecksum(bytes));
    }

    private static boolean acceptsExport(Piece header, byte[] content, List<Piece> parts) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(repaired(header, MIN_EXPORTED_HEADER_BYTES, 48, content).array());
        out.write(content);
        parts.forEach(part -> out.writeBytes(part.bytes()));
        byte[] export = out.toByteArray();
        boolean restored = Rejection.passes(IOException.class, () -> {
            Backup backup = PortableSnapshot.asBackup(new ByteArrayInputStream(export));
            Backup.Piece next;
            do {
                next = backup.next(50);
            } while (next != null);
        });
        try (SegmentedLog log = Samples.emptyLog();
                SnapshotFiles store = SnapshotFiles.open(log, OPTIONS)) {
            boolean stored = Rejection.passes(IOException.class, () -> {
                read(
                        store,
                        PortableSnapshot.open(new ByteArrayInputStream(export)).storeIn(store, 4, 2, MEMBERS));
            });
            return stored && restored;
        }
    }

    private static boolean acceptsFile(Piece piece, byte[] content, List<Piece> parts) throws Exception {
        ByteBuffer header = repaired(piece, MIN_STORED_HEADER_BYTES, 72, content);
        boolean complete = piece.kind() % KINDS == STORED;
        Disk disk = new MemoryDisk();
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, LOG_OPTIONS)) {
            Samples.write(
                    disk, complete ? nameOf(header, content) : FileNames.SNAPSHOT_INCOMING, file(header, content));
            for (Piece part : parts) {
                byte[] digest = MessageDigest.getInstance("SHA-256").digest(part.bytes());
                String name = complete ? FileNames.part(HexFormat.of().formatHex(digest)) : FileNames.PART_INCOMING;
                Samples.write(disk, name, part.bytes());
            }
            if (complete && !parts.isEmpty() && content.length >= FIRST_IDENTITY_AT + 32) {
                String identity = HexFormat.of().formatHex(content, FIRST_IDENTITY_AT, FIRST_IDENTITY_AT + 32);
                Samples.write(disk, FileNames.part(identity), parts.get(0).bytes());
            }
            // A damaged snapshot never prevents a start.
            try (SnapshotFiles store = SnapshotFiles.open(log, OPTIONS)) {
                Optional<SnapshotMeta> newest = store.newest();
                return newest.isEmpty()
                        ? !complete
                        : Rejection.passes(IOException.class, () -> read(store, newest.get()));
            }
        }
    }

    private static String nameOf(ByteBuffer header, byte[] content) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(header.getLong(40)) + "-" + hex.toHexDigits(header.getLong(48)) + "-"
                + hex.toHexDigits(SnapshotFingerprint.of(content)) + ".snapshot";
    }

    /** Returns the file with chunks and trailer, as {@code docs/internals/formats/snapshot.md} describes it. */
    private static byte[] file(ByteBuffer header, byte[] content) throws IOException {
        int headerChecksum = header.getInt(header.capacity() - Integer.BYTES);
        int chunkBytes = Math.max(CHUNK_BYTES, header.getInt(80) & 0xff_ffff);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(header.array(), header.arrayOffset(), header.capacity());
        for (int at = 0; at < content.length; at += chunkBytes) {
            int length = Math.min(chunkBytes, content.length - at);
            ByteBuffer covered = ByteBuffer.allocate(12 + length);
            covered.putInt(headerChecksum).putLong(at).put(content, at, length);
            out.write(ByteBuffer.allocate(4)
                    .putInt(Checksum.of(covered, 0, 12 + length))
                    .array());
            out.write(content, at, length);
        }
        ByteBuffer trailer = ByteBuffer.allocate(32).put("JANGASNE".getBytes(UTF_8));
        trailer.putLong(content.length).putLong(SnapshotFingerprint.of(content)).putInt(headerChecksum);
        out.write(Pieces.withChecksum(trailer.array()));
        return out.toByteArray();
    }

    /** Reads a snapshot as a leader that sends it, and as a node that restores it. */
    private static void read(SnapshotFiles store, SnapshotMeta meta) throws IOException {
        PortableSnapshot.export(store, meta).transferTo(OutputStream.nullOutputStream());
        if (!meta.inFiles()) {
            try (InputStream stream = store.open(meta)) {
                stream.transferTo(OutputStream.nullOutputStream());
            }
            return;
        }
        try (var held = store.openFiles(meta)) {
            for (StateFile file : held.files()) {
                try (InputStream stream = file.open()) {
                    stream.transferTo(OutputStream.nullOutputStream());
                }
            }
        }
    }

    /** A header and a chunk have up to 1 MiB each, and the files in memory count too. */
    @Override
    public long fixedBytes() {
        return 8 << 20;
    }
}
