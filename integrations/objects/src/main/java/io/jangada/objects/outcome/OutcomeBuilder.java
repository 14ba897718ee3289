package io.jangada.objects.outcome;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the effects of consecutive commands. A row that several of them change is stored once. */
final class OutcomeBuilder {
    private record Address(String table, String key) {}

    /** The requests that the members have handed. */
    final List<HandedRequest> handed = new ArrayList<>();

    int commands;

    /** The size with which the events count towards limits. */
    long eventBytes;

    private final Map<Address, TableSet.Change> changes = new LinkedHashMap<>();
    private final List<byte[]> events = new ArrayList<>();
    private final Map<Long, byte[]> replies = new LinkedHashMap<>();
    private final List<BatchOutcome.Answer> answers = new ArrayList<>();
    private long bytes;

    /** @param number that of the request, or 0 for a timer */
    void add(long number, CommandEffect effect) {
        commands++;
        bytes += effect.size();
        change(effect.changes);
        if (!effect.events.isEmpty()) {
            eventBytes += effect.eventBytes();
            events.addAll(effect.events);
        }
        if (number > 0) {
            replies.put(number, effect.reply);
        }
    }

    void add(HandedRequest request, CommandEffect effect) {
        add(PendingWork.HANDED, effect);
        handed.add(request);
        answers.add(new BatchOutcome.Answer(request.name, request.acknowledged, effect.reply));
        bytes += BatchOutcome.Answer.HEADER_BYTES;
    }

    /** Adds changes, without counting them. */
    void change(List<TableSet.Change> added) {
        for (TableSet.Change change : added) {
            TableSet.Change replaced = changes.put(new Address(change.table(), change.key()), change);
            bytes -= replaced == null ? 0 : replaced.size();
        }
    }

    /** Returns an upper limit for the size of the effects in the entry. */
    long bytes() {
        return bytes;
    }

    BatchOutcome build(BatchOutcome.Id previous, BatchOutcome.Head head) {
        return new BatchOutcome(previous, head, changes.values(), events, replies, answers);
    }
}
