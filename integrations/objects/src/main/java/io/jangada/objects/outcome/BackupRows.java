package io.jangada.objects.outcome;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** State machines that only restore a backup, to read or change its rows outside a node. */
public final class BackupRows {
    /** Receives the rows in the order of their tables and keys. */
    public interface Visitor {
        void visit(String table, String key, byte[] row) throws IOException;
    }

    private abstract static class Offline implements StateMachine<byte[]> {
        @Override
        public byte[] apply(long index, long term, byte[] command) {
            throw new UnsupportedOperationException("A backup applies no command");
        }
    }

    private BackupRows() {}

    /** Returns a machine whose restore visits each row of the tables, and holds only one at a time. */
    public static StateMachine<?> reading(Visitor visitor) {
        Offline reader = new Offline() {
            @Override
            public void restore(long index, long term, InputStream snapshot) throws IOException {
                read(new DataInputStream(snapshot), visitor);
            }
        };
        return new SessionStateMachine<>(reader, ResultCodec.BYTES);
    }

    /** Returns a machine whose snapshot is the restored one with these changes, and without recent replies. */
    public static StateMachine<?> changing(List<TableSet.Change> changes) {
        Offline editor = new Offline() {
            private ObjectVersion version = ObjectVersion.EMPTY;

            @Override
            public void restore(long index, long term, InputStream snapshot) throws IOException {
                version = ObjectVersion.readFrom(snapshot);
            }

            @Override
            public Optional<StateSnapshot> snapshot() {
                return Optional.of(version.migratedTo(version.data().with(changes)));
            }
        };
        return new SessionStateMachine<>(editor, ResultCodec.BYTES);
    }

    /** Reads the bytes of {@link ObjectVersion#writeTo}. */
    private static void read(DataInputStream in, Visitor visitor) throws IOException {
        int format = in.readInt() == ObjectVersion.MAGIC ? in.readByte() : 0;
        if (format != OutcomeMachine.FORMAT && format != ObjectVersion.MIGRATED) {
            throw new IOException("it is not from Replicated.transactional. If it is from Replicated.builder, convert"
                    + " it with convertBackup first");
        }
        Visitor skip = (table, key, row) -> {};
        BatchOutcome.Head _ = BatchOutcome.Head.readFrom(in);
        readRows(in, "requests", skip);
        in.skipNBytes(Long.BYTES);
        readRows(in, "replies", skip);
        readRows(in, "events", skip);
        in.skipNBytes(Long.BYTES);
        readRows(in, "aside", skip);
        for (int left = in.readInt(); left > 0; left--) {
            readRows(in, in.readUTF(), visitor);
        }
    }

    private static void readRows(DataInputStream in, String table, Visitor visitor) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            visitor.visit(table, in.readUTF(), RowMap.readBlock(in));
        }
    }
}
