package io.jangada.testkit.sim.world;

import io.jangada.testkit.check.SafetyViolation;
import java.util.HashSet;
import java.util.Set;

/** Checks commands that all have the same bytes: each call takes effect at most once, and gets its own result. */
public final class EqualCommands {
    private final Set<Long> applied = new HashSet<>();
    private final Set<Long> returned = new HashSet<>();
    /** The number of calls that may take effect. */
    private int possible;

    public void called() {
        possible++;
    }

    public void hadNoEffect() {
        possible--;
        requireFewEnough();
    }

    public void applied(long index) {
        applied.add(index);
        requireFewEnough();
    }

    private void requireFewEnough() {
        if (applied.size() > possible) {
            throw new SafetyViolation(
                    "EqualCommands", possible + " calls have taken effect " + applied.size() + " times");
        }
    }

    public void succeeded(long index) {
        if (!applied.contains(index) || !returned.add(index)) {
            throw new SafetyViolation(
                    "EqualCommands", "a call has returned the result of another one, of index " + index);
        }
    }
}
