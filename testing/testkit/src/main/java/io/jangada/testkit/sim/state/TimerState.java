package io.jangada.testkit.sim.state;

import io.jangada.api.Timers;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.LongSupplier;

/**
 * The timers of a {@link SimStateMachine}. Checks that each one fires at most once, not before its time, and at a time
 * that one fast clock has not caused.
 */
public final class TimerState {
    private final NodeId node;
    private final SimWorld world;
    private Timers timers = new Timers();
    private BitSet fired = new BitSet();
    private LongSupplier latestMillis = () -> Long.MAX_VALUE;
    private boolean supported;

    TimerState(NodeId node, SimWorld world) {
        this.node = node;
        this.world = world;
    }

    /** Sets the source of the latest time that the group may have. */
    public void expectTimes(LongSupplier latest) {
        latestMillis = latest;
    }

    /** Returns whether the node asks for timers. A wrapper of the state machine may hide them. */
    public boolean isSupported() {
        return supported;
    }

    /** Returns the time of the next timer to the node. */
    long reportNext() {
        supported = true;
        return nextMillis();
    }

    public long nextMillis() {
        return timers.nextMillis();
    }

    /** Applies a command of the kind {@link SimCommand.Kind#TIMER}. */
    void apply(SimCommand command, byte[] bytes) {
        String key = SimCommand.keyName(command.key());
        if (command.ballastBytes() == 0) {
            timers.cancel(key);
        } else {
            timers.schedule(key, dueMillis(bytes), bytes);
        }
    }

    private static long dueMillis(byte[] command) {
        return ByteBuffer.wrap(SimCommand.bodyOf(command)).getLong();
    }

    /** Fires the timers that are due. Returns a digest of their order. */
    long fire(long index, long epochMillis) {
        if (epochMillis > latestMillis.getAsLong()) {
            report("reaches the time " + epochMillis + ", but the latest is " + latestMillis.getAsLong(), index);
        }
        long[] digest = {0};
        timers.runDue(epochMillis, command -> {
            int serial = (int) SimCommand.decode(command).serial();
            if (fired.get(serial) || dueMillis(command) > epochMillis) {
                report("fires the timer of serial " + serial + " again, or before its time", index);
            }
            fired.set(serial);
            digest[0] = Digest.mix(digest[0], serial);
            world.stats().deed(Deed.TIMER_FIRED);
        });
        return digest[0];
    }

    private void report(String what, long index) {
        world.checks()
                .report(new SafetyViolation("TimerPromises", "node " + node + " " + what + ", at index " + index));
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.write(timers.toBytes());
        byte[] bits = fired.toByteArray();
        out.writeInt(bits.length);
        out.write(bits);
    }

    void readFrom(DataInputStream in) throws IOException {
        timers = Timers.readFrom(in);
        fired = BitSet.valueOf(in.readNBytes(in.readInt()));
    }
}
