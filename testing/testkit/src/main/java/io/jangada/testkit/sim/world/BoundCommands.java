package io.jangada.testkit.sim.world;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that the decision of a leader takes effect in no later term: the command of a leader's job, or a command that
 * a leader has appended after a barrier.
 */
public final class BoundCommands {
    /** The term in which each node has last passed a barrier as the leader. */
    private final Map<NodeId, Long> barriers = new HashMap<>();
    /** That term for each serial number that the node has proposed afterwards. */
    private final Map<Long, Long> terms = new HashMap<>();

    private final Set<Long> bound = new HashSet<>();

    public void barrierPassed(NodeId leader, long term) {
        barriers.put(leader, term);
    }

    public void called(NodeId node, long serial) {
        terms.put(serial, barriers.getOrDefault(node, 0L));
    }

    public void bind(long serial, long term) {
        terms.put(serial, term);
        bound.add(serial);
    }

    /** Records that an entry with this command is on the network. */
    public void appended(long serial, long term) {
        if (terms.getOrDefault(serial, 0L) == term) {
            bound.add(serial);
        }
    }

    public void applied(long serial, long term) {
        if (bound.contains(serial) && terms.getOrDefault(serial, 0L) != term) {
            throw new SafetyViolation(
                    "BoundCommands",
                    "serial " + serial + " was decided in term " + terms.get(serial) + ", but takes effect in term "
                            + term);
        }
    }
}
