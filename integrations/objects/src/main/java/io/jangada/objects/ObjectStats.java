package io.jangada.objects;

import io.jangada.objects.json.Binding;
import io.jangada.objects.outcome.CommandCounters;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TimerRows;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The metrics of one member, as {@link Replicated#stats} returns them. They describe the data that it has applied.
 *
 * @param bytes the size of all rows, scheduled commands, idempotency keys and undelivered events
 * @param maxBytes the {@linkplain Replicated.Builder#maxStateBytes limit} of this member, which includes a reserve
 * @param tables by their stored names
 * @param pendingEvents the number of undelivered events
 * @param oldestEventAge the age of the oldest of them, or zero
 * @param scheduledCommands the number of scheduled commands and jobs
 * @param overdueCommands the number of those whose time has passed. After a failure, the time of the retry counts
 * @param longestOverdue the delay of the first of those, or zero
 * @param commands by their stored names. Commands of other classes count as {@code (unregistered)}
 */
public record ObjectStats(
        long bytes,
        long maxBytes,
        Map<String, TableSize> tables,
        long pendingEvents,
        Duration oldestEventAge,
        long scheduledCommands,
        long overdueCommands,
        Duration longestOverdue,
        Map<String, CommandRuns> commands) {

    /** An id has the time of its event in microseconds. Lower ids are from the moved data of format 1. */
    private static final long FIRST_TIMED_ID = 1_000_000_000_000L;

    /** The size of one table, with which it counts towards the limit. */
    public record TableSize(long rows, long bytes) {}

    /**
     * The runs of one class of commands on this member, since its start. Only a leader runs commands.
     *
     * @param failures the runs that have thrown an exception, timed out or were rejected
     * @param time the sum for all runs, without the time for replication
     */
    public record CommandRuns(long runs, long failures, Duration time) {}

    /** @param startMillis the start of the member, which replaces the unknown time of an event */
    static ObjectStats of(
            ObjectMember.Setup<?> setup,
            ObjectVersion version,
            CommandCounters counters,
            long startMillis,
            long nowMillis) {
        Map<String, TableSize> tables = new TreeMap<>();
        for (Binding.OfTable table : setup.model().state.tables()) {
            RowMap stored = version.data().table(WorkingCopy.nameOf(table));
            tables.put(table.name, new TableSize(stored.rows().size(), stored.bytes()));
        }
        long eventMillis = Stream.of(version.events(), version.aside())
                .flatMap(events -> Stream.ofNullable(events.rows().at(0)))
                .mapToLong(oldest -> RowMap.numberOf(oldest.getKey()))
                .map(id -> id < FIRST_TIMED_ID ? startMillis : id / 1_000)
                .reduce(nowMillis, Math::min);
        RowMap timers = version.data().table(TimerRows.BY_TIME);
        Map.Entry<String, byte[]> first = timers.rows().at(0);
        long dueMillis = first == null ? nowMillis : Math.min(nowMillis, RowMap.numberOf(first.getKey()));
        return new ObjectStats(
                version.data().bytes()
                        + version.events().bytes()
                        + version.aside().bytes(),
                setup.bounds().stateBytes(),
                Collections.unmodifiableMap(tables),
                (long) version.events().rows().size() + version.aside().rows().size(),
                Duration.ofMillis(nowMillis - eventMillis),
                timers.rows().size(),
                timers.rows().countBelow(RowMap.keyOf(nowMillis)),
                Duration.ofMillis(nowMillis - dueMillis),
                Collections.unmodifiableMap(counters.read(
                        (runs, failures, nanos) -> new CommandRuns(runs, failures, Duration.ofNanos(nanos)))));
    }
}
