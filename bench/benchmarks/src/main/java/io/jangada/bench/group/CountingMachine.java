package io.jangada.bench.group;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.bench.measure.Load;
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
    private volatile int paddingMebibytes;

    CountingMachine(CommandCount commands) {
        this.commands = commands;
    }

    /** Adds random bytes to the next snapshots, as if the state were large. */
    void padSnapshots(int mebibytes) {
        paddingMebibytes = mebibytes;
    }

    @Override
    public Boolean apply(long index, long term, byte[] command) {
        commands.apply(ByteBuffer.wrap(command));
        return true;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(new State(commands.snapshot(), paddingMebibytes));
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        commands.restore(new CommandCount.Snapshot(in.readLong(), in.readLong()));
        in.transferTo(OutputStream.nullOutputStream());
    }

    private record State(CommandCount.Snapshot commands, int paddingMebibytes) implements StateSnapshot {
        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(commands.count());
            data.writeLong(commands.checksum());
            byte[] padding = Load.randomBytes(paddingMebibytes == 0 ? 0 : 1 << 20);
            for (int mebibyte = 0; mebibyte < paddingMebibytes; mebibyte++) {
                data.write(padding);
            }
            data.flush();
        }

        @Override
        public void close() {}
    }
}
