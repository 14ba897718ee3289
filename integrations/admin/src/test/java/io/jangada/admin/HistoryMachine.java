package io.jangada.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Appends each command to its state, and returns the whole state. */
record HistoryMachine(Store store, boolean durable) implements StateMachine<String> {
    /** A state that this machine rejects. */
    static final String FOREIGN = "foreign";

    /** The data, which outlives a process. */
    static final class Store {
        String history = "";

        /** Makes the next command or restore fail. */
        boolean failsOnce;

        private long index;
        private long term;

        void clear() {
            set("", 0, 0);
        }

        private void set(String newHistory, long newIndex, long newTerm) {
            if (failsOnce && newIndex > 0) {
                failsOnce = false;
                throw new IllegalStateException("a planned failure");
            }
            history = newHistory;
            index = newIndex;
            term = newTerm;
        }
    }

    @Override
    public long lastApplied() {
        return durable ? store.index : 0;
    }

    @Override
    public long lastAppliedTerm() {
        return durable ? store.term : 0;
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        store.set(store.history + new String(command, UTF_8), index, term);
        return store.history;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(StateSnapshot.of(store.history.getBytes(UTF_8)));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        String history = new String(state.readAllBytes(), UTF_8);
        if (history.equals(FOREIGN)) {
            throw new IOException("not a history");
        }
        store.set(history, index, term);
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return snapshot();
    }
}
