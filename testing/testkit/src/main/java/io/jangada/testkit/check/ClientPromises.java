package io.jangada.testkit.check;

import io.jangada.core.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks what the cluster reports to its clients. Each command carries a unique serial number:
 *
 * <ul>
 *   <li>Only proposed commands are applied, and none twice.
 *   <li>A command that was refused as safe to retry is never applied.
 *   <li>An acknowledged command has been applied, its result is that of this execution, and no node loses it.
 *   <li>A command of a session is not applied after its unknown outcome has become final.
 * </ul>
 */
public final class ClientPromises {
    private static final String PROMISE = "ClientPromises";

    private enum Fate {
        OPEN,
        ACKNOWLEDGED,
        REFUSED,
        ABANDONED
    }

    private final Map<Long, Fate> fates = new HashMap<>();
    private final Map<Long, Long> positions = new HashMap<>();
    /** The commands that were applied before a backup replaced the state. */
    private final Set<Long> replaced = new HashSet<>();

    private final RestorePromises restores = new RestorePromises(this::stateReplaced);

    /** Records that a backup has replaced the state. It discards earlier commands, and sessions may repeat them. */
    void stateReplaced() {
        replaced.addAll(positions.keySet());
        fates.replaceAll((serial, fate) -> fate == Fate.ABANDONED ? Fate.OPEN : fate);
    }

    /** Returns the checker of the restores. */
    RestorePromises restores() {
        return restores;
    }

    public void proposed(long serial) {
        if (fates.putIfAbsent(serial, Fate.OPEN) != null) {
            throw new IllegalArgumentException("serial number " + serial + " was proposed before; use each one once");
        }
    }

    /** Records that a client received a success. The command must have been applied by then. */
    public void acknowledged(long serial) {
        fates.put(serial, Fate.ACKNOWLEDGED);
        if (!positions.containsKey(serial)) {
            throw new SafetyViolation(PROMISE, "serial " + serial + " was acknowledged, but no node has applied it");
        }
    }

    /** Records that a client received a success with this result, which must be the index of the command. */
    public void acknowledged(long serial, long index) {
        acknowledged(serial);
        Long position = positions.get(serial);
        if (position == null || (position != index && !replaced.contains(serial))) {
            throw new SafetyViolation(
                    PROMISE, "serial " + serial + " has the result " + index + ", but it is applied at " + position);
        }
    }

    /** Records that the unknown outcome of a command is final: if it is not applied yet, it never will be. */
    public void settled(long serial) {
        if (!positions.containsKey(serial)) {
            fates.put(serial, Fate.ABANDONED);
        }
    }

    /** Records that a client was told that its command had no effect and may be repeated safely. */
    public void refused(long serial) {
        fates.put(serial, Fate.REFUSED);
        Long position = positions.get(serial);
        if (position != null && !replaced.contains(serial)) {
            throw new SafetyViolation(
                    PROMISE, "serial " + serial + " was refused as safe to retry, but it is applied at " + position);
        }
    }

    /** Records that a node applies the command at this index. */
    public void applied(NodeId node, long serial, long index) {
        Fate fate = fates.get(serial);
        if (fate == null) {
            throw new SafetyViolation(
                    PROMISE, "node " + node + " applies serial " + serial + ", which no client proposed");
        }
        restores.applied(index);
        if (replaced.contains(serial)) {
            return;
        }
        if (fate == Fate.REFUSED) {
            throw new SafetyViolation(
                    PROMISE, "node " + node + " applies serial " + serial + ", which was refused as safe to retry");
        }
        if (fate == Fate.ABANDONED) {
            throw new SafetyViolation(
                    PROMISE, "node " + node + " applies serial " + serial + " after its outcome had become final");
        }
        Long earlier = positions.putIfAbsent(serial, index);
        if (earlier != null && earlier != index) {
            throw new SafetyViolation(
                    PROMISE, "serial " + serial + " is applied twice, at " + earlier + " and at " + index);
        }
    }

    /** Checks the final state of a node, which holds exactly these serial numbers. */
    public void survived(NodeId node, Set<Long> serials) {
        fates.forEach((serial, fate) -> {
            if (fate == Fate.ACKNOWLEDGED && !serials.contains(serial) && !replaced.contains(serial)) {
                throw new SafetyViolation(PROMISE, "acknowledged serial " + serial + " is lost on node " + node);
            }
        });
    }

    /** Returns the number of acknowledged commands. */
    public long acknowledgements() {
        return fates.values().stream().filter(fate -> fate == Fate.ACKNOWLEDGED).count();
    }
}
