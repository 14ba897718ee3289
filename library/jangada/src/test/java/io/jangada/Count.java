package io.jangada;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Counts commands. A test can block it. */
final class Count implements StateMachine<String> {
    volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
    long value;

    @Override
    public String apply(long index, long term, byte[] command) {
        gate.join();
        return Long.toString(++value);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(
                StateSnapshot.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        value = new DataInputStream(state).readLong();
    }
}
