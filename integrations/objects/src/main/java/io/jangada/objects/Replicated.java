package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.config.Limits;
import io.jangada.objects.formatone.BackupConversion;
import io.jangada.objects.formatone.MovingNode;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.ValueBinding;
import io.jangada.objects.outcome.ChangeFeed;
import io.jangada.objects.outcome.GuardedTasks;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TransactionRunner;
import io.jangada.remote.RemoteServer;
import io.jangada.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group that replicates a plain Java object.
 *
 * <pre>{@code
 * Replicated<Bank> bank = Replicated.transactional(Bank::new)
 *         .commands(Deposit.class)
 *         .members("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000")
 *         .directory(Path.of("bank"))
 *         .start();
 * long balance = bank.execute(new Deposit("ana", 500)).join();
 * int accounts = bank.read(state -> state.balances.size()).join();
 * }</pre>
 *
 * <p>All methods are thread-safe. Futures complete on a small pool of threads, so a dependent action never blocks the
 * node. They fail with a {@link CommandFailedException}, a {@link ResultLostException} or an
 * {@link io.jangada.api.error.RaftException}. Those threads, the listeners, commands and queries have the context class
 * loader of the thread that has started the member.
 *
 * @param <S> the state
 */
public final class Replicated<S> implements AutoCloseable {
    private final RunningObject<S> running;
    private final ObjectMember<S> member;
    private final Duration keyLifetime;

    /**
     * An event that the listener has not accepted yet.
     *
     * @param type the stored name of its class
     * @param json its stored form
     */
    public record PendingEvent(long id, String type, String json) {}

    private Replicated(RunningObject<S> running, Duration keyLifetime) {
        this.running = running;
        this.keyLifetime = keyLifetime;
        this.member = running.member;
    }

    /**
     * Returns a builder for an object whose commands are transactions. The leader runs each command on a copy of the
     * state, and the log stores its changes. The collections of the state are {@link Table}s.
     *
     * @param initialState returns a new object. Each command and query calls it, so it must be fast
     */
    public static <S> Builder<S> transactional(Supplier<? extends S> initialState) {
        return new Builder<>(requireNonNull(initialState, "initialState"));
    }

    /**
     * Applies a copy of a command exactly once, and returns a copy of its result when a majority has stored the
     * command. It waits during failovers and overload, by default for 30 seconds. The commands of this member take
     * effect in the order of their calls, or fail. Those of its event listeners have an order of their own.
     */
    public <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command) {
        return member.execute(requireNonNull(command, "command"), running::complete);
    }

    /**
     * Applies a command at most once for an idempotency key, from any member or client. For the
     * {@linkplain Builder#keyLifetime lifetime of the key}, a repeated call returns the first result, and a call with
     * another command fails with a {@link KeyReusedException}. A command that fails does not use up its key.
     *
     * @param key 1 to 256 characters. All commands and callers share one set of keys
     */
    public <R extends @Nullable Object> CompletableFuture<R> execute(String key, Command<? super S, R> command) {
        return KeyedRequest.of(key, keyLifetime).execute(member, requireNonNull(command, "command"), running::complete);
    }

    /** Returns a copy of the result of a query. It includes every command that had completed before, on any member. */
    public <R extends @Nullable Object> CompletableFuture<R> read(Query<? super S, R> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Runs a query, as {@link #read(Query)} does, with another consistency. */
    public <R extends @Nullable Object> CompletableFuture<R> read(ReadLevel level, Query<? super S, R> query) {
        return member.read(level, requireNonNull(query, "query"), running::complete);
    }

    /** Returns the node, for its status, metrics and backups. */
    public RaftNode<?> node() {
        return member.node();
    }

    /** Returns the metrics of this member. It needs no quorum, and its time does not grow with the number of rows. */
    public ObjectStats stats() {
        return member.stats();
    }

    /**
     * Returns up to {@code limit} of the oldest undelivered events. If a listener keeps failing or is missing, its
     * event is the first.
     */
    public CompletableFuture<List<PendingEvent>> pendingEvents(int limit) {
        return member.pendingEvents(limit, running::complete);
    }

    /** Removes an undelivered event on all members, and returns whether it existed. */
    public CompletableFuture<Boolean> dropEvent(long id) {
        return member.dropEvent(id, running::complete);
    }

    /** Returns up to {@code limit} scheduled commands and jobs, in the order in which they are due. */
    public CompletableFuture<List<ScheduledCommand>> scheduled(int limit) {
        return ScheduleCalls.list(member, limit, running::complete);
    }

    /** Returns the scheduled command or job with this name. It is absent after its end. */
    public CompletableFuture<Optional<ScheduledCommand>> scheduled(String name) {
        return ScheduleCalls.find(member, name, running::complete);
    }

    /**
     * Makes a scheduled command or job due at once, and returns whether it exists. The future does not wait for its
     * run. A repeating command keeps its later times.
     */
    public CompletableFuture<Boolean> runScheduled(String name) {
        return ScheduleCalls.send(member, ScheduleCalls.RUN, name, running::complete);
    }

    /** Removes a scheduled command or job, and returns whether it existed. */
    public CompletableFuture<Boolean> cancelScheduled(String name) {
        return ScheduleCalls.send(member, ScheduleCalls.CANCEL, name, running::complete);
    }

    /** Stops this member, as {@link RaftNode#close} does. It first waits up to 3 seconds for the listener. */
    @Override
    public void close() {
        running.close();
    }

    /**
     * The classes and settings of a member. Not thread-safe. Wherever it takes a class, a sealed type stands for all
     * its subtypes.
     *
     * @param <S> the state
     */
    public static final class Builder<S> {
        private final Supplier<? extends S> initialState;
        private final List<Class<?>> commands = new ArrayList<>();
        private final List<Class<?>> queries = new ArrayList<>();
        private final List<Class<?>> events = new ArrayList<>();
        private final Map<Class<?>, Binding> values = new LinkedHashMap<>();
        private OutboxListener<Object> listeners = (id, event) -> {};

        /** While a member installs a snapshot, it holds two states, the tail of the log, and as much to apply. */
        private Consumer<Jangada<?>> nodeSettings = node -> node.limits(Limits.DEFAULT.withMaxTailBytes(
                Math.min(Limits.DEFAULT.maxTailBytes(), Runtime.getRuntime().maxMemory() / 16)));

        private Consumer<RemoteServer.Builder<?>> serverSettings = server -> {};
        private BooleanSupplier delivers = () -> true;
        private SessionOptions options = ObjectMember.OPTIONS;
        private final ObjectModel.Evolution evolution =
                new ObjectModel.Evolution(new LinkedHashMap<>(), new LinkedHashMap<>());
        private final List<Function<ObjectModel<S>, Consumer<ChangeFeed.Difference>>> changes = new ArrayList<>();
        private TransactionRunner.Bounds bounds = TransactionRunner.Bounds.DEFAULT;
        private @Nullable String clientAddress;
        Duration keyLifetime = KeyedRequest.DEFAULT_LIFETIME;

        private Builder(Supplier<? extends S> initialState) {
            this.initialState = initialState;
        }

        /** Registers classes of {@link Command} and {@link RowJob}. */
        public Builder<S> commands(Class<?>... classes) {
            commands.addAll(List.of(classes));
            return this;
        }

        /** Registers the classes of {@link Query} that remote clients use. */
        public Builder<S> queries(Class<?>... classes) {
            queries.addAll(List.of(classes));
            return this;
        }

        /**
         * Stores a class as a string, wherever it is the declared type in a row, a command, a query, a result or an
         * event. It cannot be the key of a table. If a function throws an exception or returns null, or if the two do
         * not restore an equal value, the command is rejected. The functions must be thread-safe, and never get null.
         *
         * @throws IllegalArgumentException if the class is registered twice, or has a fixed stored form, as an enum has
         */
        public <T> Builder<S> value(
                Class<T> type, Function<? super T, String> format, Function<String, ? extends T> parse) {
            ValueBinding.addTo(values, type, format, parse);
            return this;
        }

        /** Registers a class of events with a listener. All members need it, because each can become the leader. */
        public <E> Builder<S> onEvent(Class<E> type, OutboxListener<? super E> listener) {
            requireNonNull(listener, "listener");
            events.add(requireNonNull(type, "type"));
            OutboxListener<Object> earlier = listeners;
            listeners = (id, event) -> {
                earlier.onEvent(id, event);
                if (type.isInstance(event)) {
                    listener.onEvent(id, type.cast(event));
                }
            };
            return this;
        }

        /**
         * Makes events wait while a condition is false, for example until the program has started. The thread of the
         * listener tests it before each event. All such conditions must hold.
         */
        public Builder<S> deliverEventsWhile(BooleanSupplier condition) {
            requireNonNull(condition, "condition");
            BooleanSupplier earlier = delivers;
            delivers = () -> earlier.getAsBoolean() && condition.getAsBoolean();
            return this;
        }

        /**
         * Adds a listener that gets a copy of the state on this member: at the start, and after each change. It has its
         * own thread, and one call can cover several commands. Each {@code get} of a table returns a new copy of the
         * row, so the listener can read a table of any size. After an exception, the call is repeated each second, with
         * the latest state.
         */
        public Builder<S> onChange(Consumer<? super S> listener) {
            requireNonNull(listener, "listener");
            changes.add(model -> model.ofState(listener));
            return this;
        }

        /**
         * Adds a listener for the rows of a table, as {@link #onChange} does. It gets all rows at the start, and then
         * the key and the latest value of each changed row. The value of a removed row is null. A row whose call fails
         * is repeated, and other rows still arrive, unless more than 10,000 have failed.
         *
         * @param table returns the field of the state
         */
        public <K, V> Builder<S> onRowChange(
                Function<? super S, ? extends Map<K, V>> table, BiConsumer<? super K, ? super @Nullable V> listener) {
            requireNonNull(table, "table");
            requireNonNull(listener, "listener");
            changes.add(model -> model.ofRows(table, listener));
            return this;
        }

        /** Sets the time after which the leader rejects a running command: 5 s by default. */
        public Builder<S> commandTimeLimit(Duration limit) {
            bounds = new TransactionRunner.Bounds(limit, bounds.stateBytes());
            return this;
        }

        /**
         * Sets how long the idempotency keys that this member sends stay valid: 24 hours by default.
         *
         * @param lifetime whole milliseconds, from one millisecond to 100 years
         */
        public Builder<S> keyLifetime(Duration lifetime) {
            long _ = KeyedRequest.millisOf(lifetime);
            keyLifetime = lifetime;
            return this;
        }

        /**
         * Sets the limit for all that a snapshot holds: a quarter of the leader's heap by default. A quarter of the
         * limit, and at most 64 MiB, is reserved for calls and their results. If rows and events fill the rest, the
         * leader rejects commands that enlarge them. Each row counts with its key, its JSON and 128 bytes.
         */
        public Builder<S> maxStateBytes(long bytes) {
            bounds = new TransactionRunner.Bounds(bounds.commandTime(), bytes);
            return this;
        }

        /**
         * Sets the value that old objects have in a new field, such as {@code "User.active"}. A field needs this if no
         * constructor without parameters gives it a constant value, as in a record.
         */
        public Builder<S> added(String field, @Nullable Object value) {
            evolution.added().put(requireNonNull(field, "field"), value);
            return this;
        }

        /**
         * Adds a migration, for each change of stored classes that is no addition. The leader runs it once, completely
         * or not at all, after it has written a backup. Earlier releases then refuse the data. Keep the call in all
         * later releases, and add new ones after it.
         *
         * @param name identifies it in the data
         */
        public Builder<S> migration(String name, Consumer<Migration> steps) {
            Migration migration = new Migration();
            steps.accept(migration);
            if (evolution.migrations().putIfAbsent(requireNonNull(name, "name"), migration) != null) {
                throw new IllegalArgumentException(
                        "The builder has the migration \"" + name + "\" twice. Rename the new one");
            }
            return this;
        }

        /** Adds a {@link #migration} for each of these fields, such as {@code "Order.note"}, that drops it. */
        public Builder<S> discardFields(String... names) {
            for (String name : names) {
                if (!evolution.migrations().containsKey("drop " + name)) {
                    migration("drop " + name, steps -> steps.drop(name));
                }
            }
            return this;
        }

        /** Sets the members, as {@link Jangada#members(MemberList)} does. */
        public Builder<S> members(MemberList list) {
            return node(node -> node.members(list));
        }

        /** Sets the addresses of the members. One of them must belong to this machine. */
        public Builder<S> members(String... addresses) {
            return members(MemberList.of(List.of(addresses)));
        }

        /** Protects the connections of members and clients with a {@linkplain Jangada#secret secret}. */
        public Builder<S> secret(Path file) {
            return node(node -> node.secret(file));
        }

        /** Lets {@linkplain Jangada#insecure anyone} connect as a member or a client. */
        public Builder<S> insecure() {
            return node(Jangada::insecure);
        }

        /** Also {@linkplain Jangada#acceptPlainText accepts plain text}, while a running group gets a secret. */
        public Builder<S> acceptPlainText() {
            return node(Jangada::acceptPlainText);
        }

        /** Sets the data folder of this member. */
        public Builder<S> directory(Path path) {
            return node(node -> node.directory(path));
        }

        /** Changes any other setting of the node, such as TLS. The function must not start the node. */
        public Builder<S> node(Consumer<Jangada<?>> settings) {
            nodeSettings = nodeSettings.andThen(requireNonNull(settings, "settings"));
            return this;
        }

        /** Changes the deadline and the concurrency of commands. The function gets the current options. */
        public Builder<S> options(UnaryOperator<SessionOptions> change) {
            options = requireNonNull(change.apply(options), "options");
            return this;
        }

        /** Accepts {@link ReplicatedClient}s on this {@code host:port}. */
        public Builder<S> serve(String address) {
            return serve(address, server -> {});
        }

        /** Accepts clients with further settings, such as TLS. The function must not start the server. */
        public Builder<S> serve(String address, Consumer<RemoteServer.Builder<?>> settings) {
            clientAddress = requireNonNull(address, "address");
            serverSettings = requireNonNull(settings, "settings");
            return this;
        }

        /**
         * Starts a member, as {@link Jangada#start} does.
         *
         * @throws IllegalArgumentException if a class cannot be stored, or does not fit the data. The message has the
         *     field, and the line to add
         */
        public Replicated<S> start() throws IOException {
            RunningObject<S> running = startMember();
            running.start(clientAddress, serverSettings);
            return new Replicated<>(running, keyLifetime);
        }

        /**
         * Converts a backup of {@code Replicated.builder}, from release 0.6.0 or 0.7.0, to one for these classes. It
         * starts no member, never replaces or deletes a file, and leaves no partial one under the name
         * {@code converted}. {@link Jangada#initialState} accepts both files.
         *
         * @param converted the new file. It may exist if it has the same content
         * @throws IOException if a file cannot be used, or if the data does not fit these classes
         */
        public void convertBackup(Path backup, Path converted) throws IOException {
            BackupConversion.run(
                    requireNonNull(backup, "backup"),
                    requireNonNull(converted, "converted"),
                    setup().model().forFormatOne(Long.MAX_VALUE));
        }

        private RunningObject<S> startMember() throws IOException {
            ObjectMember.Setup<S> setup = setup();
            OutcomeMachine machine = new OutcomeMachine();
            ExecutorService threads = Surroundings.newThreads();
            Surroundings plain = Surroundings.on(threads);
            var node = MovingNode.start(
                    machine, setup.model().forFormatOne(bounds.stateBytes()), nodeSettings, options.deadline(), plain);
            Surroundings surroundings = GuardedTasks.around(plain, node, machine);
            return new RunningObject<>(new ObjectMember<>(node, machine, setup, surroundings, node), threads);
        }

        ObjectMember.Setup<S> setup() {
            ObjectModel<S> model = new ObjectModel<>(initialState, commands, queries, events, values, evolution);
            return new ObjectMember.Setup<>(
                    model,
                    model.ofEvents(listeners, delivers),
                    changes.stream().map(each -> each.apply(model)).toList(),
                    options,
                    bounds);
        }
    }
}
