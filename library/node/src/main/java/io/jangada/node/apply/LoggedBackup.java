package io.jangada.node.apply;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.Backup;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.node.disk.LogReads;
import io.jangada.node.disk.UnreadableEntryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A backup in consecutive entries of the log ({@code docs/internals/formats/log.md}). Only the positions of its files
 * are in memory: the state machine reads the content from the log.
 */
public final class LoggedBackup {
    public static final int MAX_HEADER_BYTES = 2 + Backup.Piece.MAX_NAME_LENGTH;

    private static final byte PIECE = 1;
    private static final byte DECISION = 2;

    private final LogReads log;
    private final long firstIndex;
    private final List<LoggedFile> files = new ArrayList<>();
    /** The state machine may read on threads of its own. */
    private volatile @Nullable Throwable readFailure;

    public LoggedBackup(LogReads log, long firstIndex) {
        this.log = log;
        this.firstIndex = firstIndex;
    }

    /** Returns the payload of the entry for a piece. */
    public static byte[] encode(Backup.Piece piece) {
        byte[] name = piece.file().getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(2 + name.length + piece.bytes().length)
                .put(PIECE)
                .put((byte) name.length)
                .put(name)
                .put(piece.bytes())
                .array();
    }

    /** Returns the payload of the entry that replaces the state by the pieces from this index on. */
    public static byte[] decision(long firstIndex) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(DECISION)
                .putLong(firstIndex)
                .array();
    }

    public static boolean isPiece(Entry entry) {
        return entry.type() == EntryType.RESTORE && entry.payload()[0] == PIECE;
    }

    private static int contentStart(byte[] payload) {
        return 2 + (payload[1] & 0xff);
    }

    long firstIndex() {
        return firstIndex;
    }

    /** Adds the next piece. */
    public void add(Entry piece) {
        byte[] payload = piece.payload();
        String name = new String(payload, 2, contentStart(payload) - 2, StandardCharsets.US_ASCII);
        if (files.isEmpty() || !files.get(files.size() - 1).name.equals(name)) {
            files.add(new LoggedFile(name, piece.index()));
        }
        LoggedFile file = files.get(files.size() - 1);
        file.toIndex = piece.index();
        file.sizeBytes += payload.length - contentStart(payload);
    }

    /** Checks that this node has seen all pieces that a deciding entry names. */
    void requireComplete(Entry decision) {
        if (!ByteBuffer.wrap(decision.payload()).equals(ByteBuffer.wrap(decision(firstIndex)))) {
            throw Invariants.violated("entry " + decision + " does not decide the backup from index " + firstIndex);
        }
    }

    /** Returns whether a read of the log has failed, which says nothing about the backup. */
    boolean isUnreadable() {
        return readFailure != null;
    }

    private byte[] payloadAt(long index) throws IOException {
        try {
            List<Entry> read = log.read(index, index, 1);
            if (read.isEmpty()) {
                throw new IOException("entry " + index + ", a piece of a backup, is not in the log");
            }
            return read.get(0).payload();
        } catch (Throwable e) {
            readFailure = e;
            throw e;
        }
    }

    /** Passes the backup to a state machine, as the state at this position. */
    void restore(StateMachine<?> machine, SnapshotStore store, long index, long term) throws IOException {
        readFailure = null;
        try {
            if (files.get(0).name.isEmpty()) {
                machine.restore(index, term, files.get(0).open());
            } else {
                SnapshotCalls.restoreFiles(machine, store, index, term, List.copyOf(files));
            }
        } catch (IOException | RuntimeException e) {
            requireReadable();
            throw e;
        }
        requireReadable();
    }

    /** The state machine can wrap or ignore the exception of its stream. */
    private void requireReadable() throws UnreadableEntryException {
        if (readFailure instanceof UnreadableEntryException damage) {
            throw damage;
        }
    }

    /** A file of the backup, or its stream. */
    private final class LoggedFile implements StateFile {
        private final String name;
        private final long fromIndex;
        private long toIndex;
        private long sizeBytes;

        LoggedFile(String name, long fromIndex) {
            this.name = name;
            this.fromIndex = fromIndex;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long sizeBytes() {
            return sizeBytes;
        }

        @Override
        public InputStream open() {
            return new Content(fromIndex, toIndex);
        }

        @Override
        public Optional<Path> path() {
            return Optional.empty();
        }
    }

    /** Reads one entry at a time. */
    private final class Content extends InputStream {
        private final long toIndex;
        private long nextIndex;
        private ByteBuffer piece = ByteBuffer.allocate(0);

        Content(long fromIndex, long toIndex) {
            this.nextIndex = fromIndex;
            this.toIndex = toIndex;
        }

        /** Returns false at the end. */
        private boolean fill() throws IOException {
            while (!piece.hasRemaining() && nextIndex <= toIndex) {
                byte[] payload = payloadAt(nextIndex);
                piece = ByteBuffer.wrap(payload).position(contentStart(payload));
                nextIndex++;
            }
            return piece.hasRemaining();
        }

        @Override
        public int read() throws IOException {
            return fill() ? piece.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            int count = 0;
            while (count < length && fill()) {
                int part = Math.min(length - count, piece.remaining());
                piece.get(target, from + count, part);
                count += part;
            }
            return count == 0 && length > 0 ? -1 : count;
        }
    }
}
