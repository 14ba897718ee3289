package io.jangada.coordination;

import java.time.Instant;

/** Work that runs on one instance at each due time. See {@link Coordination#schedule}. */
@FunctionalInterface
public interface ScheduledJob {
    /**
     * Does the work of one due time. Return soon after an interrupt, because another instance is about to continue.
     *
     * @param due the due time, which no other run gets
     * @param token the fencing token, which changes only when the job moves
     */
    void run(Instant due, long token) throws Exception;
}
