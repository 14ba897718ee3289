package io.jangada.server.auth;

import io.jangada.server.net.ClientBudget;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Slows down attempts to guess passwords. After some failed logins of one user from one address, further ones are
 * rejected for a while. The same user can still log in from other addresses, and other users from the same address. A
 * record has the same small size for each name. Thread-safe.
 */
final class LoginLimit {
    /** The number of failed logins that have no consequence. */
    private static final int FREE_FAILURES = 10;

    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long FORGOTTEN_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MAX_ENTRIES = 4_096;

    /** The key, the value, and the entry and slot of the map. */
    private static final long ENTRY_BYTES = 112;

    private final LongSupplier nanoClock;
    private final ChargedCache<TextDigest, Failures> failures;

    /** Creates an empty limit. The clock returns nanoseconds. */
    LoginLimit(LongSupplier nanoClock, ClientBudget budget) {
        this.failures = new ChargedCache<>(budget, MAX_ENTRIES, entry -> ENTRY_BYTES);
        this.nanoClock = nanoClock;
    }

    private record Failures(int count, long lastNanos) {

        /** Returns the pause after the last failure: it doubles with each one. */
        long pauseNanos() {
            int doublings = count - FREE_FAILURES;
            return doublings < 0 ? 0 : Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(doublings, 10));
        }
    }

    /** Returns whether a login may be tried now. */
    synchronized boolean permits(TextDigest source) {
        Failures known = failures.get(source);
        if (known == null) {
            return true;
        }
        long passed = nanoClock.getAsLong() - known.lastNanos();
        if (passed > FORGOTTEN_NANOS) {
            failures.remove(source);
        }
        return passed >= known.pauseNanos();
    }

    /** Records the result of a login. */
    synchronized void record(TextDigest source, boolean succeeded) {
        if (succeeded) {
            failures.remove(source);
            return;
        }
        Failures known = failures.get(source);
        failures.put(source, new Failures(known == null ? 1 : known.count() + 1, nanoClock.getAsLong()));
    }
}
