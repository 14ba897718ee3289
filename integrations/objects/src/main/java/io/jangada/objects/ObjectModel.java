package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.formatone.NewClasses;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.RequestBindings;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ChangeFeed;
import io.jangada.objects.outcome.EventPump;
import io.jangada.objects.outcome.QueryCall;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableRows;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.UserCall;
import io.jangada.objects.schema.Fit;
import io.jangada.objects.schema.Release;
import io.jangada.objects.schema.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The classes of one release. It runs queries on copies of the data. The constructor lists all problems of the classes.
 * Thread-safe.
 */
final class ObjectModel<S> {
    /** The migrations and the declared defaults of a builder. */
    record Evolution(Map<String, Migration> migrations, Map<String, @Nullable Object> added) {}

    final RequestBindings commands;
    final Binding.OfChoice events;
    final Bindings.OfState state;
    final Release release;
    final List<String> commandNames = new ArrayList<>();
    private final RequestBindings queries;
    private final Supplier<? extends S> initial;
    private final List<DeclaredIndexes> indexes;
    private final Map<String, List<Step>> steps = new LinkedHashMap<>();

    ObjectModel(
            Supplier<? extends S> initial,
            Collection<Class<?>> commands,
            Collection<Class<?>> queries,
            Collection<Class<?>> events,
            Map<Class<?>, Binding> values,
            Evolution evolution) {
        Bindings bindings = newBindings().withValues(values);
        S first = requireNonNull(initial.get(), "the initial state");
        S second = initial.get();
        this.initial = initial;
        this.state = bindings.ofState(initial);
        this.commands = new RequestBindings(bindings, Command.class, commands, first.getClass());
        this.commands.requests.classes().forEach(each -> commandNames.add(bindings.nameOf(each)));
        this.queries = new RequestBindings(bindings, Query.class, queries, first.getClass());
        this.events = bindings.choice("event", events);
        if (first == second) {
            bindings.report(first.getClass().getSimpleName() + ": its supplier repeats an object. Return a new one");
        }
        Set<TableRows> seen = new HashSet<>();
        for (Binding.OfTable table : state.tables()) {
            if (!(table.in(first) instanceof Table<?, ?> one && seen.add(one.rows))
                    || !(table.in(second) instanceof Table<?, ?> other && seen.add(other.rows))
                    || !one.isWhole()) {
                bindings.report(first.getClass().getSimpleName() + "." + table.field.getName()
                        + ": its table is shared or a view. Initialize the field with new Table<>()");
            }
        }
        this.indexes = DeclaredIndexes.of(state, first, bindings);
        evolution.migrations.forEach((name, migration) -> steps.put(name, migration.bind(bindings)));
        bindings.requireNoProblems();
        Release.Classes classes = new Release.Classes(
                state,
                this.events,
                this.commands.requests,
                indexes.stream().map(DeclaredIndexes::cache).toList());
        this.release = new Release(classes, steps, evolution.added, varyingTables(first, second, bindings), bindings);
        bindings.requireNoProblems();
    }

    /** Returns the tables whose initial rows differ in two states, and reports a state that cannot be stored. */
    private Set<String> varyingTables(S first, S second, Bindings bindings) {
        Set<String> varying = new HashSet<>();
        try {
            TableSet one = dataOf(first);
            TableSet other = dataOf(second);
            for (Binding.OfTable table : state.tables()) {
                RowMap rows = one.table(WorkingCopy.nameOf(table));
                if (!rows.hasSameRows(other.table(WorkingCopy.nameOf(table)))) {
                    varying.add(table.name);
                }
            }
        } catch (UnstorableException e) {
            bindings.report(e.getMessage());
            bindings.requireNoProblems();
        }
        return varying;
    }

    static Bindings newBindings() {
        return new Bindings(
                element -> element.isAnnotationPresent(StoredName.class)
                        ? element.getAnnotation(StoredName.class).value()
                        : null,
                Table.class,
                TableIndex.class);
    }

    /** Returns the stored form of a state whose tables were filled without a group. */
    TableSet dataOf(S filled) {
        UserCall call = new UserCall(TableSet.EMPTY, 0);
        return TableSet.EMPTY.with(new WorkingCopy<>(state, () -> filled, indexes, call, null, true).changes(false));
    }

    /** Returns these classes for the data of format 1. */
    NewClasses forFormatOne(long maxStateBytes) {
        Fit fit = release.forReading(TableSet.EMPTY);
        Set<String> migrations = new TreeSet<>(steps.keySet());
        migrations.removeIf(
                name -> requireNonNull(steps.get(name)).stream().allMatch(step -> step.kind() == Step.Kind.DROP));
        return new NewClasses(
                release,
                state,
                initial,
                commands,
                events,
                fit.ofState(),
                fit::ofEvent,
                release.dropped(),
                migrations,
                maxStateBytes,
                table -> ((Table<?, ?>) table).rows,
                ReplayContext::run);
    }

    /** Returns the changes of a command that does nothing: the initial state, and the rows of added tables. */
    List<TableSet.Change> initialChanges(TableSet data) {
        return copyToChange(new UserCall(data, 0)).changes(false);
    }

    /** Sends a request in a frame, and completes its future on the executor. */
    static <R extends @Nullable Object> CompletableFuture<R> call(
            RequestBindings codec,
            Object request,
            Function<byte[], CompletableFuture<byte[]>> sender,
            Executor callbacks) {
        try {
            return ObjectReplies.passOn(
                    sender.apply(codec.write(request)), reply -> (R) resultOf(codec, request, reply), callbacks);
        } catch (UnstorableException e) {
            return CompletableFuture.failedFuture(new CommandRejectedException(e.getMessage(), e));
        }
    }

    static @Nullable Object resultOf(RequestBindings codec, Object request, byte[] reply) {
        if (RequestCodec.Reply.of(reply) != RequestCodec.Reply.RESULT) {
            throw ObjectReplies.exceptionOf(reply);
        }
        try {
            return codec.readResult(request, reply, RequestCodec.HEADER_BYTES);
        } catch (UnstorableException e) {
            throw new ResultLostException(e.getMessage());
        }
    }

    /** Returns the copy on which a command runs. */
    WorkingCopy<S> copyToChange(UserCall call) {
        return new WorkingCopy<>(
                state, initial, indexes, call, release.forReading(call.data).ofState(), true);
    }

    S copyOf(UserCall call) {
        return new WorkingCopy<>(
                        state,
                        initial,
                        indexes,
                        call,
                        release.forReading(call.data).ofState(),
                        false)
                .state;
    }

    /** Runs a query on a copy, which then belongs to the caller. */
    <R extends @Nullable Object> R read(Query<? super S, R> query, QueryCall call) {
        try {
            return query.readFrom(copyOf(call));
        } catch (UnstorableException e) {
            throw new CommandRejectedException(e.getMessage(), e);
        } catch (Throwable e) {
            throw ObjectReplies.exceptionOf(ObjectReplies.failed(e));
        }
    }

    /** Answers the query of a remote client. */
    byte[] query(byte[] request, QueryCall call) {
        RequestCodec.Reply failure = RequestCodec.Reply.REJECTED;
        try {
            if (!RequestCodec.isRemoteQuery(request)) {
                throw new UnstorableException("The bytes are no Query. Send it with a ReplicatedClient");
            }
            call.charge(request.length);
            Query<S, ?> query = (Query<S, ?>) queries.read(request, RequestCodec.HEADER_BYTES);
            Object result = query.readFrom(copyOf(call));
            failure = RequestCodec.Reply.NO_RESULT;
            return RequestCodec.Reply.RESULT.withJson(queries.writeResult(query, result));
        } catch (UnstorableException e) {
            return failure.withText(e.getMessage());
        } catch (Throwable e) {
            return ObjectReplies.failed(e);
        }
    }

    /** Returns a receiver that passes events to the listener while the condition holds. */
    EventPump.Receiver ofEvents(OutboxListener<Object> listener, BooleanSupplier permitted) {
        return new EventPump.Receiver() {
            @Override
            public boolean receive(long id, byte[] event, TableSet data) throws Exception {
                boolean receives = permitted.getAsBoolean();
                if (receives) {
                    JsonNode json = BindingScope.parse(event, 0);
                    listener.onEvent(id, eventOf(json, release.forReading(data).ofEvent(json)));
                }
                return receives;
            }

            @Override
            public boolean knows(byte[] event) {
                return events.has(Binding.OfChoice.nameIn(event));
            }
        };
    }

    Object eventOf(byte[] bytes) {
        return eventOf(BindingScope.parse(bytes, 0), null);
    }

    private Object eventOf(JsonNode json, @Nullable Defaults defaults) {
        return requireNonNull(new BindingScope(BindingScope.Use.RESULT, defaults).readPart(events, json, ""));
    }

    /** Returns a listener that passes a copy of the state. */
    Consumer<ChangeFeed.Difference> ofState(Consumer<? super S> listener) {
        return difference -> listener.accept(copyOf(new UserCall(difference.current, 0)));
    }

    /** Returns a listener that passes the changed rows of one table. */
    <K, V> Consumer<ChangeFeed.Difference> ofRows(
            Function<? super S, ? extends Map<K, V>> selector, BiConsumer<? super K, ? super @Nullable V> listener) {
        S sample = initial.get();
        Object selected = selector.apply(sample);
        Binding.OfTable table = state.tables().stream()
                .filter(each -> each.in(sample) == selected)
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The function of onRowChange returns no table. Return a field of the state that has a Table"));
        Set<String> unstored = new TreeSet<>();
        return difference -> {
            TableRows rows = ((Table<?, ?>) requireNonNull(table.in(copyOf(new UserCall(difference.current, 0))))).rows;
            Consumer<String> report = key -> listener.accept((K) rows.keyOf(key), (V) rows.get(key));
            difference.forEachKey(WorkingCopy.nameOf(table), report);
            // The rows of the constructor are in no difference until a command stores them, and it can remove some.
            if (!unstored.equals(rows.touched.keySet())) {
                unstored.addAll(rows.touched.keySet());
                unstored.forEach(key -> difference.report(key, report));
                unstored.retainAll(rows.touched.keySet());
            }
        };
    }
}
