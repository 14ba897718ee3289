package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.QueryCall;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The calls of an operator that list, run and cancel scheduled commands. */
final class ScheduleCalls {
    static final String RUN = "run";
    static final String CANCEL = "cancel";

    private ScheduleCalls() {}

    static CompletableFuture<List<ScheduledCommand>> list(ObjectMember<?> member, int limit, Executor callbacks) {
        if (limit < 0) {
            throw new IllegalArgumentException("The limit is " + limit + "; it must not be negative");
        }
        return query(member, callbacks, call -> list(call, limit));
    }

    static List<ScheduledCommand> list(QueryCall call, int limit) {
        return call.data.table(TimerRows.BY_TIME).rows().keySet().stream()
                .limit(limit)
                .map(key -> read(call, key.substring(Long.BYTES)).orElseThrow())
                .toList();
    }

    static CompletableFuture<Optional<ScheduledCommand>> find(ObjectMember<?> member, String name, Executor callbacks) {
        requireNonNull(name, "name");
        return query(member, callbacks, call -> read(call, name));
    }

    private static <R> CompletableFuture<R> query(
            ObjectMember<?> member, Executor callbacks, Function<QueryCall, R> query) {
        member.requireOutside();
        return ObjectReplies.passOn(member.query(ReadLevel.LINEARIZABLE, 0, false, query), result -> result, callbacks);
    }

    private static Optional<ScheduledCommand> read(QueryCall call, String name) {
        byte[] row = call.data.table(TimerRows.BY_NAME).rows().get(name);
        if (row == null) {
            return Optional.empty();
        }
        try {
            call.charge(RowMap.costOf(name, row));
        } catch (UnstorableException e) {
            throw new CommandRejectedException(
                    "The list of scheduled commands exceeds the memory or the time of a query. Lower its limit", e);
        }
        byte[] json = TimerRows.jsonOf(row);
        ObjectNode notes = TimerRows.notesOf(row);
        Repetition repetition = Repetition.in(notes);
        return Optional.of(new ScheduledCommand(
                name,
                Binding.OfChoice.nameIn(json),
                new String(json, StandardCharsets.UTF_8),
                Instant.ofEpochMilli(TimerRows.dueMillisOf(row)),
                repetition == null ? null : Duration.ofMillis(repetition.periodMillis()),
                notes.path(TimerRows.FAILURES).asLong(0),
                notes.path(TimerRows.ERROR).stringValue(null),
                notes.path(JobStep.DONE).asLong(0),
                notes.path(JobStep.LEFT).asLong(0)));
    }

    /** Sends an action as a JSON object. */
    static CompletableFuture<Boolean> send(ObjectMember<?> member, String action, String name, Executor callbacks) {
        member.requireOutside();
        JsonNode request = BindingScope.TREES.createObjectNode().put(action, requireNonNull(name, "name"));
        return ObjectReplies.passOn(member.submit(TimerRows.bytesOf(request)), ScheduleCalls::resultOf, callbacks);
    }

    private static boolean resultOf(byte[] reply) {
        if (RequestCodec.Reply.of(reply) != RequestCodec.Reply.RESULT) {
            throw ObjectReplies.exceptionOf(reply);
        }
        return Boolean.parseBoolean(RequestCodec.textOf(reply));
    }

    static boolean isCall(byte[] request) {
        return request.length > RequestCodec.HEADER_BYTES && request[RequestCodec.HEADER_BYTES] == '{';
    }

    /** Runs an action on the leader. */
    static CommandEffect run(byte[] request, TableSet data, long nowMillis) {
        JsonNode json = BindingScope.parse(request, RequestCodec.HEADER_BYTES);
        String name = json.path(json.has(RUN) ? RUN : CANCEL).stringValue(null);
        if (name == null) {
            return CommandEffect.rejected("The bytes are no Command. Send it with a ReplicatedClient");
        }
        byte[] row = data.table(TimerRows.BY_NAME).rows().get(name);
        List<TableSet.Change> changes = row != null && json.has(RUN)
                ? TimerRows.move(
                        data, name, row, Math.min(nowMillis, TimerRows.dueMillisOf(row)), TimerRows.requestOf(row))
                : TimerRows.cancel(data, name);
        return new CommandEffect(RequestCodec.Reply.RESULT.withText(String.valueOf(row != null)), changes, List.of());
    }
}
