package io.jangada.soak;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/** A state machine that records which numbered commands it has applied, with one bit for each. */
final class SoakLedger implements StateMachine<Integer> {
    private static final int COMMAND_BYTES = 1024;

    private final BitSet numbers;
    private long commands;
    private long orderHash;

    /** The content of a ledger. If a command was applied twice, there are more commands than numbers. */
    record Content(BitSet numbers, long commands, long orderHash) implements StateSnapshot {
        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(
                    ByteBuffer.allocate(16).putLong(commands).putLong(orderHash).array());
            out.write(numbers.toByteArray());
        }

        @Override
        public void close() {}
    }

    /** Allocates all memory at once, so that the ledger does not look like a leak. */
    SoakLedger(int capacity) {
        numbers = new BitSet(capacity);
    }

    static byte[] command(int number) {
        return ByteBuffer.allocate(COMMAND_BYTES).putInt(number).array();
    }

    @Override
    public Integer apply(long index, long term, byte[] command) {
        int number = ByteBuffer.wrap(command).getInt();
        numbers.set(number);
        commands++;
        orderHash = orderHash * 1_000_003 + number;
        return number;
    }

    boolean has(int number) {
        return numbers.get(number);
    }

    Content content() {
        return new Content(numbers.get(0, numbers.length()), commands, orderHash);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(content());
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        commands = in.readLong();
        orderHash = in.readLong();
        numbers.clear();
        numbers.or(BitSet.valueOf(in.readAllBytes()));
    }
}
