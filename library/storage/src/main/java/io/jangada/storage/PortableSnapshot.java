package io.jangada.storage;

import static io.jangada.storage.snapshot.ExportedContent.damaged;
import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.ChunkStream;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.snapshot.ExportedContent;
import io.jangada.storage.snapshot.Manifest;
import io.jangada.storage.snapshot.SnapshotFingerprint;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot as one stream that does not depend on the folder and the group from which it comes.
 * {@code docs/internals/formats/snapshot.md} describes the format.
 *
 * <p>{@link #export} writes the stream, {@link #open} reads it, and {@link #storeIn} copies its content to the
 * snapshots of a node. Neither needs memory for more than one piece.
 */
public final class PortableSnapshot {
    private static final long MAGIC = 0x4a414e4741455850L; // "JANGAEXP"
    private static final int VERSION = 1;
    private static final int FIXED_BYTES = 64;
    private static final int CHECKSUM_BYTES = 4;
    private static final int MAX_HEADER_BYTES = 1 << 20;
    private static final int PIECE_BYTES = 256 << 10;
    private static final long MAX_POSITION = 1L << 60;
    private static final MembershipAt NO_MEMBERS = new MembershipAt(0, Membership.NONE);

    private final SnapshotMeta meta;
    private final int groupField;
    private final InputStream content;
    private boolean stored;

    private PortableSnapshot(SnapshotMeta meta, int groupField, InputStream content) {
        this.groupField = groupField;
        this.meta = meta;
        this.content = content;
    }

    /**
     * Returns a stream with this snapshot. It reads the snapshot piece by piece, and fails if the store deletes the
     * snapshot meanwhile.
     */
    public static InputStream export(SnapshotStore store, SnapshotMeta snapshot) {
        requireNonNull(store, "store");
        return new Exported(store, snapshot, header(requireNonNull(snapshot, "snapshot"), 0));
    }

    /** Returns a stream as {@link #export(SnapshotStore, SnapshotMeta)} does, which also names its group. */
    public static InputStream export(SnapshotStore store, SnapshotMeta snapshot, GroupId group) {
        return new Exported(requireNonNull(store, "store"), snapshot, header(snapshot, fieldOf(group)));
    }

    /** Earlier releases write a positive length to this field and never read it, so they can restore the file. */
    private static int fieldOf(GroupId group) {
        long id = group.value();
        return Integer.MIN_VALUE
                | (id >>> 31 == 0
                        ? (int) id
                        : Checksum.of(ByteBuffer.allocate(8).putLong(id), 0, 8));
    }

    /** Returns whether this snapshot names another group than this one. Those before release 0.6.0 name none. */
    public boolean namesOtherGroup(GroupId group) {
        return groupField < 0 && groupField != fieldOf(group);
    }

    /**
     * Writes a state as an exported snapshot, from which a new group can start after index 1. Equal states give equal
     * files.
     *
     * @param state its {@link StateSnapshot#writeTo} provides the bytes that a state machine restores. It is not closed
     * @param file is created or replaced
     */
    public static void write(StateSnapshot state, Path file) throws IOException {
        write(state, new LogPosition(1, 1), file);
    }

    /**
     * Writes a state as {@link #write(StateSnapshot, Path)} does, for a group whose indexes and terms are higher than
     * those of this position. Pass the position at which another group had the state.
     */
    public static void write(StateSnapshot state, LogPosition after, Path file) throws IOException {
        byte[] placeholder = header(after, 0, 0, 0);
        try (OutputStream out = new BufferedOutputStream(PrivateFiles.replace(file))) {
            out.write(placeholder);
            state.writeTo(out);
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            SnapshotFingerprint fingerprint = new SnapshotFingerprint();
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            channel.position(placeholder.length);
            while (channel.read(piece.clear()) >= 0) {
                fingerprint.update(piece.flip());
            }
            long sizeBytes = channel.size() - placeholder.length;
            Channels.newOutputStream(channel.position(0)).write(header(after, sizeBytes, fingerprint.value(), 0));
        }
    }

    private static byte[] header(LogPosition at, long sizeBytes, long fingerprint, int manifestBytes) {
        if (Math.min(at.index(), at.term()) < 1 || Math.max(at.index(), at.term()) > MAX_POSITION) {
            throw new IllegalArgumentException("Cannot start a group after " + at + ". Use numbers from 1 to 2^60");
        }
        return header(new SnapshotMeta(at.index(), at.term(), NO_MEMBERS, sizeBytes, fingerprint, manifestBytes), 0);
    }

    private static byte[] header(SnapshotMeta snapshot, int groupField) {
        byte[] members = MembershipCodec.encode(snapshot.membership().membership());
        int length = FIXED_BYTES + members.length + CHECKSUM_BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length);
        bytes.putLong(MAGIC).putInt(VERSION).putInt(length);
        bytes.putLong(snapshot.index()).putLong(snapshot.term());
        bytes.putLong(snapshot.membership().index());
        bytes.putLong(snapshot.sizeBytes()).putLong(snapshot.fingerprint());
        bytes.putInt(snapshot.manifestBytes())
                .putInt(groupField < 0 ? groupField : members.length)
                .put(members);
        bytes.putInt(Checksum.of(bytes, 0, length - CHECKSUM_BYTES));
        return bytes.array();
    }

    /**
     * Reads the start of a stream that {@link #export} has written. The caller closes the stream.
     *
     * @throws IOException if it is not such a stream, or if its start is damaged
     */
    public static PortableSnapshot open(InputStream in) throws IOException {
        byte[] start = in.readNBytes(16);
        ByteBuffer fixed = ByteBuffer.wrap(start);
        if (start.length < 16 || fixed.getLong(0) != MAGIC) {
            throw new IOException("Cannot read the snapshot: the stream does not start like an exported snapshot. Use"
                    + " one that RaftNode.backup has written");
        }
        int version = fixed.getInt(8);
        int length = fixed.getInt(12);
        if (version != VERSION) {
            throw new IOException("Cannot read the snapshot: it has format version " + version
                    + ", and this release reads only version " + VERSION + ". Use a newer release");
        }
        if (length < FIXED_BYTES + CHECKSUM_BYTES || length > MAX_HEADER_BYTES) {
            throw damaged("its header has a length of " + length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length).put(start);
        int read = in.readNBytes(bytes.array(), start.length, length - start.length);
        if (read < length - start.length
                || bytes.getInt(length - CHECKSUM_BYTES) != Checksum.of(bytes, 0, length - CHECKSUM_BYTES)) {
            throw damaged("the checksum of its header is wrong");
        }
        byte[] members = new byte[length - FIXED_BYTES - CHECKSUM_BYTES];
        bytes.get(FIXED_BYTES, members);
        try {
            MembershipAt membership = new MembershipAt(bytes.getLong(32), MembershipCodec.decode(members));
            return new PortableSnapshot(
                    new SnapshotMeta(
                            bytes.getLong(16),
                            bytes.getLong(24),
                            membership,
                            bytes.getLong(40),
                            bytes.getLong(48),
                            bytes.getInt(56)),
                    bytes.getInt(60),
                    in);
        } catch (IllegalArgumentException e) {
            IOException damage = damaged("its header is invalid (" + e.getMessage() + ")");
            damage.initCause(e);
            throw damage;
        }
    }

    /**
     * Returns the state in a stream that {@link #export} has written, for a restore. Reads nothing before the first
     * piece is requested. The caller closes the stream.
     */
    public static Backup asBackup(InputStream exported) {
        requireNonNull(exported, "exported");
        return new Backup() {
            private @Nullable Backup content;
            private long index;

            @Override
            public long index() {
                return index;
            }

            @Override
            public @Nullable Piece next(int maxBytes) throws IOException {
                if (content == null) {
                    PortableSnapshot header = open(exported);
                    index = header.meta().index();
                    content = new ExportedContent(header.meta(), exported);
                }
                return content.next(maxBytes);
            }
        };
    }

    /** Returns the state of this snapshot, for a restore. Can be called once. */
    public Backup content() {
        consume();
        return new ExportedContent(meta, content);
    }

    /** Reads a whole exported snapshot, checks its checksums, and returns its {@link #meta}. */
    public static SnapshotMeta verify(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            PortableSnapshot snapshot = open(in);
            Backup pieces = snapshot.content();
            while (pieces.next(PIECE_BYTES) != null) {
                // Each piece is checked while it is read.
            }
            return snapshot.meta();
        }
    }

    /**
     * Copies an exported snapshot to a private file, which gets its name only when it is verified and durable. Returns
     * its {@link #meta}. The caller closes the stream.
     *
     * @param file must not exist
     */
    public static SnapshotMeta save(InputStream exported, Path file) throws IOException {
        Path part = Path.of(file + "." + UUID.randomUUID() + ".part");
        try {
            try (OutputStream out = PrivateFiles.replace(part)) {
                exported.transferTo(out);
            }
            SnapshotMeta saved = verify(part);
            DurableFiles.syncFile(part);
            Files.move(part, file);
            DurableFiles.syncFolder(requireNonNull(file.toAbsolutePath().getParent()));
            return saved;
        } finally {
            FolderTree.deleteIfPossible(part);
        }
    }

    /** Returns the index, term and membership at which the snapshot was taken, and the size of its content. */
    public SnapshotMeta meta() {
        return meta;
    }

    /**
     * Copies the content to a store, as the snapshot of another position and membership. Can be called once.
     *
     * @return the stored snapshot, which is durable and verified
     * @throws IOException if the content is damaged or the disk fails. The store then has no new snapshot
     */
    public SnapshotMeta storeIn(SnapshotStore store, long index, long term, MembershipAt membership)
            throws IOException {
        consume();
        SnapshotMeta target =
                new SnapshotMeta(index, term, membership, meta.sizeBytes(), meta.fingerprint(), meta.manifestBytes());
        long at = 0;
        SnapshotStore.Staged staged = store.stage(piece(target, 0, new byte[0]));
        while (staged.outcome() == SnapshotOutcome.WANTS_MORE) {
            // The store skips files that it already has.
            skip(staged.nextOffset() - at);
            at = staged.nextOffset();
            byte[] next = content.readNBytes((int) Math.min(PIECE_BYTES, target.sizeBytes() - at));
            if (next.length == 0) {
                throw damaged("it ends after " + at + " of " + target.sizeBytes() + " bytes");
            }
            staged = store.stage(piece(target, at, next));
            at += next.length;
        }
        if (staged.outcome() != SnapshotOutcome.INSTALLED) {
            throw damaged("its content does not match its checksums");
        }
        return target;
    }

    private void consume() {
        if (stored) {
            throw new IllegalStateException(
                    "The content of this snapshot has already been read. Open the stream again");
        }
        stored = true;
    }

    /**
     * Writes a verified copy with further content, from which a new group can start. It has the index and the term of
     * this snapshot. Can be called once.
     *
     * @param first becomes the start of the stream, or a further file if the snapshot consists of files
     * @param file must not exist
     */
    public void writeWith(StateFile first, Path file) throws IOException {
        requireNonNull(first, "first");
        LogPosition at = new LogPosition(meta.index(), meta.term());
        consume();
        Files.createFile(file, PrivateFiles.fileAttributes(file));
        ExportedContent source = new ExportedContent(meta, content);
        try (InputStream in = first.open()) {
            byte[] added = in.readAllBytes();
            StateSnapshot both = source.after(added);
            if (!meta.inFiles()) {
                write(both, at, file);
                return;
            }
            Manifest manifest = source.manifest().after(first.name(), added);
            byte[] list = manifest.encoded();
            try (OutputStream out = PrivateFiles.replace(file)) {
                out.write(header(at, manifest.contentBytes(), SnapshotFingerprint.of(list), list.length));
                out.write(list);
                both.writeTo(out);
            }
        } catch (Throwable e) {
            FolderTree.deleteIfPossible(file);
            throw e;
        }
    }

    private void skip(long bytes) throws IOException {
        try {
            content.skipNBytes(bytes);
        } catch (EOFException e) {
            throw new IOException("Cannot read the snapshot: it is truncated. Use another copy", e);
        }
    }

    private static SnapshotRequest piece(SnapshotMeta snapshot, long offset, byte[] bytes) {
        return new SnapshotRequest(NodeId.NONE, NodeId.NONE, snapshot.term(), snapshot, offset, bytes);
    }

    /** Reads the header and then the content from the store. */
    private static final class Exported extends ChunkStream {
        private final SnapshotStore store;
        private final SnapshotMeta snapshot;
        private final ByteBuffer header;
        /** The offset in the content after the current piece. */
        private long nextOffset;

        Exported(SnapshotStore store, SnapshotMeta snapshot, byte[] header) {
            this.store = store;
            this.snapshot = snapshot;
            this.header = ByteBuffer.wrap(header);
        }

        @Override
        protected @Nullable ByteBuffer next() throws IOException {
            if (header.hasRemaining()) {
                return header;
            }
            if (nextOffset == snapshot.sizeBytes()) {
                return null;
            }
            byte[] piece = store.read(snapshot, nextOffset, PIECE_BYTES);
            nextOffset += piece.length;
            if (piece.length == 0) {
                throw new IOException("Cannot export the snapshot of index " + snapshot.index()
                        + ": the node has deleted it. Take a new one");
            }
            return ByteBuffer.wrap(piece);
        }
    }
}
