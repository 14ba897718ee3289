package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.state.GroupAnswer;

/**
 * A holder or a waiter, as {@link Coordination#claims} lists it.
 *
 * @param resource {@code lock/}, {@code election/} or {@code semaphore/}, and then the name. A job is an election
 * @param instance the name of the instance
 * @param thread the name of the thread that has made the claim
 * @param permits the number of permits; 1 for a lock or an election
 * @param token the fencing token of a holder; 0 for a waiter
 */
public record ClaimInfo(String resource, String instance, String thread, int permits, long token) {
    static ClaimInfo of(GroupAnswer.Row row) {
        String both = requireNonNull(row.text());
        int end = both.lastIndexOf('\n');
        return new ClaimInfo(
                row.name(), both.substring(0, end), both.substring(end + 1), (int) row.number(), row.token());
    }

    /** Returns true for a holder, and false for a waiter. */
    public boolean holds() {
        return token != 0;
    }
}
