package io.jangada.objects.outcome;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the effects of consecutive commands. A row that several of them change is stored once. */
final class OutcomeBuilder {
    private record Address(String table, String key) {}

    /** The ids of the commands. */
    final List<String> commands = new ArrayList<>();

    /** The size with which the events count towards limits. */
    long eventBytes;

    private final Map<Address, TableSet.Change> changes = new LinkedHashMap<>();
    private final List<byte[]> events = new ArrayList<>();
    private final Map<Long, byte[]> replies = new LinkedHashMap<>();
    private long bytes;

    /** @param number that of the request, or 0 for a timer */
    void add(String id, long number, CommandEffect effect) {
        commands.add(id);
        bytes += effect.size();
        change(effect.changes);
        eventBytes += effect.eventBytes();
        events.addAll(effect.events);
        if (number != 0) {
            replies.put(number, effect.reply);
        }
    }

    /** Adds changes, without counting them. */
    void change(List<TableSet.Change> added) {
        for (TableSet.Change change : added) {
            TableSet.Change replaced = changes.put(new Address(change.table(), change.key()), change);
            bytes -= replaced == null ? 0 : replaced.size();
        }
    }

    long bytes() {
        return bytes;
    }

    BatchOutcome build(BatchOutcome.Id previous, BatchOutcome.Head head) {
        return new BatchOutcome(previous, head, changes.values(), events, replies);
    }
}
