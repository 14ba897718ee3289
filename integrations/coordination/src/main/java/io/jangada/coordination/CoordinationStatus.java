package io.jangada.coordination;

import org.jspecify.annotations.Nullable;

/**
 * The condition of one instance. The counts include locks, elections and semaphores.
 *
 * @param problem the reason why the instance has no lease and so gets no locks, or why one with a list is not ready
 *     yet; otherwise null
 * @param holding the number of its claims that hold
 * @param waiting the number of its claims that wait
 * @param acquisitions the number of claims that were granted since its start
 * @param losses the number of claims that were lost since its start
 * @param renewals the number of renewals that it has sent since its start
 */
public record CoordinationStatus(
        @Nullable String problem, long holding, long waiting, long acquisitions, long losses, long renewals) {
    /** Returns whether the instance has a valid lease, and is ready if it has a list of members. */
    public boolean connected() {
        return problem == null;
    }
}
