package io.jangada.testkit.check;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks the barriers of one process: a command that was proposed there before a barrier either fails, or is applied
 * when the barrier ends. Commands are proposed in the order of their serial numbers.
 */
public final class BarrierPromises {
    private final NodeId node;
    private final TreeSet<Long> open = new TreeSet<>();
    /** For each open command, the applied index at the end of the first later barrier. */
    private final Map<Long, Long> limits = new HashMap<>();

    private long lastSerial;

    public BarrierPromises(NodeId node) {
        this.node = node;
    }

    public void proposed(long serial) {
        open.add(serial);
        lastSerial = serial;
    }

    /** Returns the serial number of the latest command; 0 if there is none. */
    public long lastSerial() {
        return lastSerial;
    }

    /** Records the end of a barrier that was called after the command {@code serial}. */
    public void passed(long serial, long appliedIndex) {
        open.headSet(serial, true).forEach(earlier -> limits.putIfAbsent(earlier, appliedIndex));
    }

    public void failed(long serial) {
        open.remove(serial);
        limits.remove(serial);
    }

    /** Checks a command that has succeeded at this index. */
    public void succeeded(long serial, long index) {
        open.remove(serial);
        Long limit = limits.remove(serial);
        if (limit != null && index > limit) {
            throw new SafetyViolation(
                    "BarrierPromises",
                    "node " + node + " ended a barrier at index " + limit + ", but serial " + serial
                            + " was proposed before it and is applied at " + index);
        }
    }
}
