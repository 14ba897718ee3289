package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A setting of the cluster that one client turns on and off, and the times at which each value is possible. */
final class ConfirmedSwitch {
    private final Map<Boolean, Long> possibleUntil = new HashMap<>(Map.of(false, Long.MAX_VALUE, true, Long.MIN_VALUE));

    /** The values of changes with an unknown outcome, which can take effect at any later time. */
    private final Set<Boolean> uncertain = new HashSet<>();

    private boolean confirmed;

    boolean isOn() {
        return confirmed;
    }

    /** Records the start of a change to the other value. */
    void begin() {
        possibleUntil.put(!confirmed, Long.MAX_VALUE);
    }

    void end(boolean success, long nowNanos) {
        if (!success) {
            uncertain.add(!confirmed);
            return;
        }
        if (!uncertain.contains(confirmed)) {
            // A call that is sent at the time of the confirmation must already see the new value.
            possibleUntil.put(confirmed, nowNanos - 1);
        }
        confirmed = !confirmed;
    }

    /** Returns whether the setting may have had this value since that time. */
    boolean mayBe(boolean value, long sinceNanos) {
        return requireNonNull(possibleUntil.get(value)) >= sinceNanos;
    }
}
