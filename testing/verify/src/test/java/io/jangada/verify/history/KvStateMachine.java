package io.jangada.verify.history;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.EpochNumbering;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A key-value store next to the state machine of the simulator. A marker in the first byte of a command shows that it
 * is for the store. The result of each command is its index, as the simulator requires; the store's responses are kept.
 */
final class KvStateMachine implements StateMachine<Long>, EpochNumbering {
    /** The commands of the simulator begin with the number of a register, so their first byte is 0. */
    private static final byte MARKER = 1;

    private static final String STORE_FILE = "kv";

    private final StateMachine<Long> simulated;
    private final KeyValueStore store;
    private final Runnable afterBatch;
    private final Map<Long, KvResponse> responses = new HashMap<>();

    KvStateMachine(StateMachine<Long> simulated, KeyValueStore store, Runnable afterBatch) {
        this.afterBatch = afterBatch;
        this.simulated = simulated;
        this.store = store;
    }

    static byte[] mark(byte[] command) {
        byte[] marked = new byte[command.length + 1];
        marked[0] = MARKER;
        System.arraycopy(command, 0, marked, 1, command.length);
        return marked;
    }

    /** Returns the response to the command at this index, which this node has applied. */
    KvResponse response(long index) {
        return Objects.requireNonNull(responses.get(index));
    }

    @Override
    public Long apply(long index, long term, byte[] command) {
        if (command[0] != MARKER) {
            return simulated.apply(index, term, command);
        }
        responses.put(index, store.apply(index, term, Arrays.copyOfRange(command, 1, command.length)));
        return index;
    }

    @Override
    public long numberOfEpoch(long start) {
        return store.numberOfEpoch(start);
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        store.epochStarted(index, term, start);
    }

    @Override
    public void batchApplied(long index, long term) {
        simulated.batchApplied(index, term);
        store.batchApplied(index, term);
        afterBatch.run();
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return simulated.snapshot().map(part -> new Both(part, store.snapshot().orElseThrow()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        simulated.restore(index, term, new ByteArrayInputStream(in.readNBytes(in.readInt())));
        store.restore(index, term, in);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        List<StateFile> others = new ArrayList<>(files);
        StateFile mine = others.remove(others.size() - 1);
        if (!mine.name().equals(STORE_FILE)) {
            throw new IOException("the last file of the snapshot is " + mine.name() + " instead of " + STORE_FILE);
        }
        simulated.restoreFiles(index, term, others);
        try (InputStream in = mine.open()) {
            store.restore(index, term, in);
        }
    }

    /** The states of both state machines, as one stream or as files. */
    private record Both(StateSnapshot simulated, StateSnapshot store) implements StateSnapshot {

        @Override
        public boolean isFrozen() {
            return simulated.isFrozen() && store.isFrozen();
        }

        @Override
        public List<StateFile> files() throws IOException {
            List<StateFile> files = new ArrayList<>(simulated.files());
            if (!files.isEmpty()) {
                files.add(StateFile.of(STORE_FILE, bytesOf(store)));
            }
            return files;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            byte[] first = bytesOf(simulated);
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(first.length);
            data.write(first);
            data.flush();
            store.writeTo(out);
        }

        private static byte[] bytesOf(StateSnapshot state) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            state.writeTo(bytes);
            return bytes.toByteArray();
        }

        @Override
        public void close() {
            simulated.close();
            store.close();
        }
    }
}
