package io.jangada.verify.hosts;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Counts the commands of each writer, whose number is the first byte. The result is the new count. */
class Tally implements StateMachine<String> {
    static final int WRITERS = 2;
    static final int STATE_BYTES = WRITERS * Long.BYTES;

    private final long[] counts = new long[WRITERS];

    @Override
    public String apply(long index, long term, byte[] command) {
        return Long.toString(++counts[command[0]]);
    }

    final String counts() {
        return Arrays.toString(counts);
    }

    final byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(STATE_BYTES);
        bytes.asLongBuffer().put(counts);
        return bytes.array();
    }

    final void decode(InputStream state) throws IOException {
        ByteBuffer.wrap(state.readNBytes(STATE_BYTES)).asLongBuffer().get(counts);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(StateSnapshot.of(encode()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        decode(state);
    }
}
