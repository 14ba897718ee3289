package io.jangada.objects;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A scheduled command or a {@link RowJob}, as {@link Replicated#scheduled(int)} lists it.
 *
 * @param type the stored name of its class
 * @param json its stored form
 * @param due the time of its next run, which can be a retry
 * @param period null unless it repeats
 * @param failures the number of failed runs since the last success
 * @param lastError the start of the latest of those errors, or null. If it does not fit into the state or into a log
 *     entry, only the log of the leader has it
 * @param rowsDone the rows that a job has visited, otherwise 0
 * @param rowsLeft the rows that a job still had to visit after its latest step, otherwise 0
 */
public record ScheduledCommand(
        String name,
        String type,
        String json,
        Instant due,
        @Nullable Duration period,
        long failures,
        @Nullable String lastError,
        long rowsDone,
        long rowsLeft) {}
