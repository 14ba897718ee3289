package io.jangada.objects.outcome;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.json.UnstorableException;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.PortableSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Converts a backup of format 1 to format 2. It is a state machine only so that the sessions pass it their inner
 * snapshot. The sessions themselves are dropped, because their commands and replies have format 1.
 */
public final class BackupConversion implements StateMachine<byte[]> {
    private static final int PIECE_BYTES = 256 << 10;

    private final Map<Long, byte[]> events = new TreeMap<>();
    private long lastEventId;
    private byte[] state = {};

    private BackupConversion() {}

    /**
     * Writes the converted backup, at the index and the term of the original.
     *
     * @param stateReader converts the JSON of the state
     * @param eventReader fails for the JSON of an event that no listener could get
     */
    public static void run(
            Path backup, Path converted, Function<byte[], TableSet> stateReader, Consumer<byte[]> eventReader)
            throws IOException {
        try {
            BackupConversion old = new BackupConversion();
            LogPosition position = restore(backup, new SessionStateMachine<>(old, ResultCodec.BYTES));
            old.events.values().forEach(eventReader);
            TableSet data = old.state.length == 0 ? TableSet.EMPTY : stateReader.apply(old.state);
            ObjectVersion first = ObjectVersion.initial(data, old.events, old.lastEventId + 1);
            publish(SessionStateMachine.withoutSessions(first, SessionLimits.DEFAULT), position, converted);
        } catch (IOException | UnstorableException e) {
            // The message of the file system is often only a path.
            String cause = e instanceof FileSystemException ? e + ". Check the path" : e.getMessage();
            throw new IOException("Cannot convert the backup " + backup + ": " + cause, e);
        }
    }

    /** Restores a backup into a state machine, and returns its position. */
    public static LogPosition restore(Path backup, StateMachine<?> target) throws IOException {
        SnapshotMeta meta;
        try (InputStream in = Files.newInputStream(backup)) {
            meta = PortableSnapshot.open(in).meta();
        }
        target.restore(meta.index(), meta.term(), contentOf(backup));
        return new LogPosition(meta.index(), meta.term());
    }

    /** Reads the whole content first, because its checksum is verified at its end. */
    private static InputStream contentOf(Path backup) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (InputStream in = Files.newInputStream(backup)) {
            Backup pieces = PortableSnapshot.asBackup(in);
            for (Backup.Piece piece = pieces.next(PIECE_BYTES); piece != null; piece = pieces.next(PIECE_BYTES)) {
                content.writeBytes(piece.bytes());
            }
        }
        return new ByteArrayInputStream(content.toByteArray());
    }

    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        if (in.readInt() != ModeCheck.MAGIC || in.readByte() != '1') {
            throw new IOException("it was not written with Replicated.builder. Pass a backup of the old group");
        }
        in.skipNBytes(in.readInt()); // The schema.
        lastEventId = in.readLong();
        in.skipNBytes(Long.BYTES); // The checksum of the events.
        for (int left = in.readInt(); left > 0; left--) {
            events.put(in.readLong(), in.readNBytes(in.readInt()));
        }
        in.skipNBytes(Long.BYTES); // The budget of the checks, and then the checked commands.
        in.skipNBytes(in.readInt());
        state = in.readNBytes(in.readInt());
    }

    @Override
    public byte[] apply(long index, long term, byte[] command) {
        throw new UnsupportedOperationException("A conversion applies no commands");
    }

    /** Gives the file its name only when it is complete and durable. */
    private static void publish(StateSnapshot snapshot, LogPosition position, Path file) throws IOException {
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + "-", ".tmp");
        try {
            PortableSnapshot.write(snapshot, position, partial);
            try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            if (!Files.exists(file)) {
                Files.move(partial, file);
            } else if (Files.mismatch(partial, file) >= 0) {
                throw new IOException(file + " exists with other content. Choose another name");
            }
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
