package io.jangada.bench.group;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A {@link CommandCount} as a state machine of Jangada. */
final class CountingMachine implements StateMachine<Boolean> {
    private final CommandCount commands;

    CountingMachine(CommandCount commands) {
        this.commands = commands;
    }

    @Override
    public Boolean apply(long index, long term, byte[] command) {
        commands.apply(ByteBuffer.wrap(command));
        return true;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(new State(commands.snapshot()));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        commands.restore(new CommandCount.Snapshot(in.readLong(), in.readLong()));
    }

    private record State(CommandCount.Snapshot commands) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(commands.count());
            data.writeLong(commands.checksum());
            data.flush();
        }

        @Override
        public void close() {}
    }
}
