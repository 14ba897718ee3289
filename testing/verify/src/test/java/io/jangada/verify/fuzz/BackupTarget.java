package io.jangada.verify.fuzz;

import io.jangada.api.ClusterId;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.StateSummary;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupInfo;
import io.jangada.server.data.BackupWriter;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Backups, and the state of the key-value store in them. A state that passes the check must be usable: the target
 * restores it, reads its keys and saves it again.
 */
final class BackupTarget implements FuzzTarget {
    /** The piece is a state, for which the target writes a valid backup. */
    private static final int STATE = 0;
    /** The piece is a whole file. The target repairs only the checksum of its header. */
    private static final int FILE = 1;

    private static final int HEADER_BYTES = 72;
    static final int STATE_HEADER_BYTES = 40;

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            inputs.add(Pieces.join(Pieces.piece(FILE, backupOf(stateOf(store)))));
            long index = 0;
            for (KvRequest request : CommandTarget.commands()) {
                store.apply(++index, 1, KvCommands.encode(request));
                store.batchApplied(index, 1);
                if (index % 6 == 5) {
                    inputs.add(Pieces.join(Pieces.piece(STATE, stateOf(store))));
                }
            }
        }
        return inputs;
    }

    static byte[] stateOf(KeyValueStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (BackupState state = store.backup()) {
            state.writeTo(out);
        }
        return out.toByteArray();
    }

    static byte[] backupOf(byte[] state) throws IOException {
        ByteBuffer start = ByteBuffer.wrap(Arrays.copyOf(state, STATE_HEADER_BYTES));
        BackupHeader header = new BackupHeader(
                new ClusterId(7), Samples.ONE, start.getLong(8), start.getLong(16), start.getLong(24), 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter.write(header, content -> content.write(state), out);
        return out.toByteArray();
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Piece piece = Pieces.whole(input);
        if (piece.has(FILE) && piece.length() >= HEADER_BYTES) {
            piece.content().put(0, Pieces.withChecksum(Arrays.copyOf(piece.bytes(), HEADER_BYTES)));
        }
        byte[] file = piece.has(FILE) ? piece.bytes() : backupOf(piece.bytes());
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        if (!Rejection.passes(IOException.class, () -> {
            BackupInfo.restore(new ByteArrayInputStream(file), "b", (header, content) -> content.writeTo(state));
        })) {
            return false;
        }
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.restore(1, 1, new ByteArrayInputStream(state.toByteArray()));
            use(store);
        }
        return true;
    }

    static void use(KeyValueStore store) throws IOException {
        Bytes zero = Bytes.wrap(new byte[1]);
        store.range(RangeRequest.of(zero, zero));
        long oldest = Math.max(1, store.compactRevision());
        var order = RangeRequest.SortOrder.NONE;
        var target = RangeRequest.SortTarget.KEY;
        store.range(new RangeRequest(zero, zero, 0, oldest, order, target, false, false, false, 0, 0, 0, 0));
        store.keysOfLease(5);
        store.stateHash();
        StateSummary.read(new ByteArrayInputStream(stateOf(store)));
    }

    /** Each reader and writer has a buffer of 64 KiB. */
    @Override
    public long fixedBytes() {
        return 2 << 20;
    }
}
