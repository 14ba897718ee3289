package io.jangada.bench.group;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;

/**
 * The state of all measured state machines: the number of commands and a checksum that depends on their order. One
 * thread at a time may modify it. Other threads see a consistent state when no command is in progress.
 */
public final class CommandCount {
    private final CRC32C crc = new CRC32C();
    private final AtomicLong count = new AtomicLong();
    private long checksum;

    /** Applies a command and returns the number of commands so far. */
    public long apply(ByteBuffer command) {
        crc.reset();
        crc.update(command);
        checksum = 31 * checksum + crc.getValue();
        long applied = count.get() + 1;
        count.setRelease(applied);
        return applied;
    }

    /** Returns the state for {@link #restore}. */
    public Snapshot snapshot() {
        return new Snapshot(count.get(), checksum);
    }

    /** Replaces the state by that of a snapshot. */
    public void restore(Snapshot snapshot) {
        checksum = snapshot.checksum();
        count.set(snapshot.count());
    }

    @Override
    public String toString() {
        return count.get() + " commands with checksum " + Long.toHexString(checksum);
    }

    /** The state at one moment. */
    public record Snapshot(long count, long checksum) {}
}
