package io.jangada.server.data;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Creates backups of stores in memory for tests. */
public final class SampleBackup {
    private SampleBackup() {}

    /**
     * Returns a backup of a store with this number of keys. The index of its last entry is ten times that number, the
     * term is 7.
     */
    public static byte[] ofKeys(int keys) throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (int key = 1; key <= keys; key++) {
                put(store, 10L * key, "key-" + key, "value-" + key);
            }
            return of(store);
        }
    }

    public static void put(KeyValueStore store, long index, String key, String value) {
        store.apply(index, 7, KvCommands.encode(new PutRequest(bytes(key), bytes(value), 0, false, false, false)));
        store.batchApplied(index);
    }

    /** Returns a backup of this store with a fixed random number. */
    public static byte[] of(KeyValueStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (BackupState state = store.backup()) {
            BackupHeader header = new BackupHeader(
                    new ClusterId(0xcafe),
                    NodeId.of(0x11),
                    state.appliedIndex(),
                    state.appliedTerm(),
                    state.revision(),
                    0x1234);
            BackupWriter.write(header, state::writeTo, out);
        }
        return out.toByteArray();
    }

    private static Bytes bytes(String text) {
        return Bytes.of(text);
    }
}
