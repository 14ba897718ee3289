package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.api.Leadership;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.session.SessionReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes changes of any size take effect at once. Ordinary outcomes store them in hidden tables, and one last entry
 * moves them to their places. Each outcome names its predecessor, so no command comes between them.
 */
public final class StagedChanges {
    /** The table of a change to an undelivered event. */
    public static final String EVENTS = "events";

    /** Starts the name of a hidden table. In such a table, an empty row is a removal. */
    private static final String HIDDEN = "~";

    /** This table has a row after the first switch. */
    private static final String MARK = "migrated";

    private final Leadership<SessionReply<byte[]>> leadership;
    private final Executor threads;
    private final Deque<TableSet.Change> unsent = new ArrayDeque<>();
    private BatchOutcome.Head head = BatchOutcome.Head.FIRST;
    private long maxBytes = 1 << 20;

    /** Negative, because the runner of the same term counts upwards. */
    private long lastSequence;

    /** Creates the writer for one term. It runs one call at a time. */
    public StagedChanges(Leadership<SessionReply<byte[]>> leadership, Executor threads) {
        this.leadership = leadership;
        this.threads = threads;
    }

    /** Returns whether the data has had a switch. Release 0.7.0 must not read it then. */
    static boolean hasSwitched(TableSet data) {
        return data.tables().containsKey(MARK);
    }

    /** Returns whether an unfinished switch has left hidden tables. */
    public static boolean existIn(TableSet data) {
        return data.tables().countBelow(HIDDEN) < data.tables().size();
    }

    /** Applies changes that fit into one entry, if the data is still this version. */
    public CompletableFuture<?> write(ObjectVersion version, List<TableSet.Change> changes) {
        head = version.head;
        return propose(OutcomeMachine.OUTCOME, changes);
    }

    /** Removes the first hidden table. */
    public CompletableFuture<?> discard(ObjectVersion version) {
        SharedTree<RowMap> tables = version.data().tables();
        Map.Entry<String, RowMap> table = requireNonNull(tables.at(tables.countBelow(HIDDEN)));
        Iterator<String> keys = table.getValue().rows().keySet().iterator();
        return send(version, keys, key -> new TableSet.Change(table.getKey(), key, null));
    }

    /** Applies all changes or none, if the data is still this version. The last ones must fit into one entry. */
    public CompletableFuture<?> apply(ObjectVersion version, Iterator<TableSet.Change> changes, TableSet.Change last) {
        return send(
                        version,
                        changes,
                        each -> new TableSet.Change(
                                HIDDEN + each.table(),
                                each.key(),
                                Objects.requireNonNullElse(each.value(), new byte[0])))
                .thenCompose(done -> propose(OutcomeMachine.SWITCH, List.of(last)));
    }

    private <T> CompletableFuture<?> send(
            ObjectVersion version, Iterator<T> source, Function<T, TableSet.Change> form) {
        head = version.head;
        unsent.clear();
        CompletableFuture<@Nullable Object> done = new CompletableFuture<>();
        sendNext(() -> source.hasNext() ? form.apply(source.next()) : null, done);
        return done;
    }

    private void sendNext(Supplier<TableSet.@Nullable Change> source, CompletableFuture<@Nullable Object> done) {
        List<TableSet.Change> chunk = new ArrayList<>();
        try {
            for (long bytes = 0; bytes < maxBytes; ) {
                TableSet.Change next = unsent.isEmpty() ? source.get() : unsent.remove();
                if (next == null) {
                    break;
                }
                chunk.add(next);
                bytes += next.size();
            }
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
            return;
        }
        if (chunk.isEmpty()) {
            done.complete(null);
            return;
        }
        propose(OutcomeMachine.OUTCOME, chunk)
                .whenCompleteAsync(
                        (applied, failure) -> {
                            if (failure != null
                                    && !(failure.getCause() instanceof CommandTooLargeException && chunk.size() > 1)) {
                                done.completeExceptionally(failure);
                                return;
                            } else if (failure != null) {
                                maxBytes = Math.max(1, maxBytes / 2);
                                Collections.reverse(chunk);
                                chunk.forEach(unsent::addFirst);
                            }
                            sendNext(source, done);
                        },
                        threads);
    }

    private CompletableFuture<?> propose(byte kind, List<TableSet.Change> changes) {
        BatchOutcome.Head next = new BatchOutcome.Head(
                new BatchOutcome.Id(leadership.term(), --lastSequence), head.timeMillis(), head.running());
        byte[] entry = new BatchOutcome(head.id(), next, changes, List.of(), Map.of()).encode();
        entry[1] = kind;
        return leadership.propose(entry).thenAccept(reply -> {
            if (!OutcomeMachine.wasApplied(reply)) {
                throw new IllegalStateException("the data has changed meanwhile");
            }
            head = next;
        });
    }

    /** Returns the version in which the hidden rows have replaced the visible ones. */
    static ObjectVersion switched(ObjectVersion version) {
        TableSet data = version.data().with(List.of(new TableSet.Change(MARK, "", new byte[0])));
        ObjectVersion result = version;
        for (Map.Entry<String, RowMap> hidden : version.data().tables().entrySet()) {
            if (hidden.getKey().startsWith(HIDDEN)) {
                String name = hidden.getKey().substring(HIDDEN.length());
                RowMap rows = data.table(name);
                for (Map.Entry<String, byte[]> row : hidden.getValue().rows().entrySet()) {
                    byte[] value = row.getValue().length == 0 ? null : row.getValue();
                    if (name.equals(EVENTS)) {
                        result = result.withEventReplaced(row.getKey(), value);
                    } else {
                        rows = rows.with(row.getKey(), value);
                    }
                }
                data = data.with(name, rows).with(hidden.getKey(), RowMap.EMPTY);
            }
        }
        return result.migratedTo(data);
    }
}
