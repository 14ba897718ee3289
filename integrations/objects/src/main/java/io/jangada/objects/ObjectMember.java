package io.jangada.objects;

import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.objects.json.Binding;
import io.jangada.objects.outcome.ChangeFeed;
import io.jangada.objects.outcome.CommandCounters;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.CommandRoute;
import io.jangada.objects.outcome.EventPump;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.QueryCall;
import io.jangada.objects.outcome.QueryQueue;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.SharedReads;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TransactionRunner;
import io.jangada.objects.outcome.UserCall;
import io.jangada.objects.schema.SchemaKeeper;
import io.jangada.remote.RemoteHandler;
import io.jangada.session.Proposer;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the parts of a replicated object to a node. It has no threads, so a simulation can run it. */
final class ObjectMember<S> {
    static final SessionOptions OPTIONS =
            SessionOptions.DEFAULT.withWaiting(true).withMaxInFlight(256);

    /** The classes, the listeners and the settings of a member. */
    record Setup<S>(
            ObjectModel<S> model,
            EventPump.Receiver events,
            List<Consumer<ChangeFeed.Difference>> changes,
            SessionOptions options,
            TransactionRunner.Bounds bounds) {}

    final Setup<S> setup;

    private final RaftNode<SessionReply<byte[]>> node;
    private final OutcomeMachine machine;
    private final Surroundings surroundings;
    private final CommandRoute route;
    private final Proposer<byte[]> forClients;
    private final QueryQueue queries;
    private final SharedReads<QueryQueue.Reading> linearizable =
            new SharedReads<>(() -> readNode(ReadLevel.LINEARIZABLE));
    private final EventPump delivery;
    private final SessionKeeper callerSession;

    /** For the listener and the schema, which must not queue after other callers. */
    private final SessionKeeper ownSession;

    /** For the requests that always go through the log, which could overtake handed ones. */
    private final SessionKeeper dropSession;

    private final SchemaKeeper keeper;
    private final List<ChangeFeed> feeds;
    private final CommandCounters counters;
    private final long startMillis;

    /** The schema of the latest snapshot that this class has requested, and the end of that snapshot. */
    private volatile RowMap snapshotSchema = RowMap.EMPTY;

    private volatile CompletableFuture<?> snapshot = CompletableFuture.completedFuture(null);
    private volatile @Nullable TransactionRunner runner;

    ObjectMember(
            RaftNode<SessionReply<byte[]>> node,
            OutcomeMachine machine,
            Setup<S> setup,
            Surroundings surroundings,
            SchemaKeeper.Services services) {
        this.node = node;
        this.machine = machine;
        this.setup = setup;
        this.surroundings = surroundings;
        this.startMillis = surroundings.clock().epochMillis();
        this.counters = new CommandCounters(
                setup.model.commandNames,
                surroundings.clock()::nanoTime,
                setup.bounds.commandTime().toNanos());
        this.keeper = new SchemaKeeper(
                node, machine, setup.model.release, new Parts(), services, surroundings, setup.bounds.stateBytes());
        this.feeds = setup.changes.stream()
                .map(listener ->
                        new ChangeFeed(node, machine, listener, data -> keeper.isReadable(data, false), surroundings))
                .toList();
        this.route = new CommandRoute(node, services, machine, surroundings);
        this.forClients = route.around(new Proposer<>() {
            @Override
            public CompletableFuture<SessionReply<byte[]>> propose(byte[] command) {
                return node.propose(command);
            }

            @Override
            public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
                return node.propose(command, timeout);
            }
        });
        this.queries = new QueryQueue(
                setup.options.deadline(),
                QueryQueue.DEFAULT_BYTES,
                () -> machine.version().data(),
                surroundings);
        this.delivery = new EventPump(node, machine, setup.events, keeper::isSettled, surroundings);
        this.callerSession = new SessionKeeper(node, route, setup.options, surroundings.clock());
        this.ownSession = new SessionKeeper(node, route, OPTIONS, surroundings.clock());
        this.dropSession = new SessionKeeper(node, route, OPTIONS, surroundings.clock());
    }

    /**
     * Compares the release with the data that the node has so far, and begins the work.
     *
     * @param isCurrent whether that is all data of the group
     */
    void start(boolean isCurrent) {
        keeper.start(isCurrent, !feeds.isEmpty());
        snapshotSchema = machine.restoredSchema();
        changed();
        machine.onChange(this::changed);
        feeds.forEach(ChangeFeed::start);
        Observation _ = node.whileLeading(term -> {
            keeper.lead(term);
            TransactionRunner started = new TransactionRunner(
                    term,
                    node::groupTime,
                    machine,
                    route.queueOf(term.term()),
                    new Parts(),
                    setup.bounds,
                    setup.options.deadline(),
                    surroundings);
            runner = started;
            term.ended().thenRun(() -> runner = null);
            started.start();
            delivery.lead(term);
        });
    }

    private void changed() {
        TransactionRunner current = runner;
        if (current != null) {
            current.wake();
        }
        RowMap schema = machine.version().data().table(TableSet.SCHEMA);
        if (!schema.hasSameRows(snapshotSchema)) {
            snapshotSchema = schema;
            snapshot = CompletableFuture.supplyAsync(node::takeSnapshot, surroundings.threads())
                    .thenCompose(taken -> taken);
        }
    }

    /** Returns the snapshot that follows each change of the schema. A start sees the log only with a quorum. */
    CompletableFuture<?> snapshotOfSchema() {
        return snapshot;
    }

    <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command, Executor callbacks) {
        requireOutside();
        return ObjectModel.call(setup.model.commands, command, this::submit, callbacks);
    }

    /** Lets the leader run a request exactly once, and returns its reply. */
    CompletableFuture<byte[]> submit(byte[] json) {
        byte[] complete = RequestCodec.markedComplete(json);
        return delivery.isInListener()
                ? ownSession.submit(RequestCodec.forLog(OutcomeMachine.LISTENER_COMMAND, complete))
                : callerSession.submit(RequestCodec.forLog(OutcomeMachine.COMMAND, complete));
    }

    /** Executes the session command of a remote client. */
    CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        return forClients.propose(command, timeout);
    }

    <R extends @Nullable Object> CompletableFuture<R> read(
            ReadLevel level, Query<? super S, R> query, Executor callbacks) {
        requireOutside();
        CompletableFuture<R> run = query(level, 0, false, call -> setup.model.read(query, call));
        CompletableFuture<R> result = ObjectReplies.passOn(run, value -> value, callbacks);
        result.whenComplete((value, failure) -> {
            if (!run.isDone()) {
                run.cancel(false);
            }
        });
        return result;
    }

    /** Runs a local or remote query. If the caller cancels or fails the future, the query stops. */
    <Q extends @Nullable Object> CompletableFuture<Q> query(
            ReadLevel level, int requestBytes, boolean isRemote, Function<QueryCall, Q> query) {
        return queries.submit(dataFor(level, isRemote), requestBytes, query);
    }

    /** Returns the data that this consistency selects. Queries get their data only here. */
    private CompletableFuture<QueryQueue.Reading> dataFor(ReadLevel level, boolean isRemote) {
        boolean isLinearizable = level.equals(ReadLevel.LINEARIZABLE);
        return (isLinearizable ? linearizable.read() : readNode(level))
                .thenCompose(reading -> keeper.isReadable(reading.data(), isLinearizable)
                        ? CompletableFuture.completedFuture(reading)
                        : keeper.whenReadable(!isRemote, setup.options.deadline())
                                .thenCompose(now -> dataFor(level, isRemote)));
    }

    private CompletableFuture<QueryQueue.Reading> readNode(ReadLevel level) {
        return node.read(level, () -> queries.readingOf(machine.version().data()));
    }

    CompletableFuture<List<Replicated.PendingEvent>> pendingEvents(int limit, Executor callbacks) {
        return ObjectReplies.passOn(
                node.read(machine::version),
                version -> Stream.concat(
                                version.events().rows().entrySet().stream(), version.aside().rows().entrySet().stream())
                        .limit(limit)
                        .map(event -> new Replicated.PendingEvent(
                                RowMap.numberOf(event.getKey()),
                                Binding.OfChoice.nameIn(event.getValue()),
                                new String(event.getValue(), StandardCharsets.UTF_8)))
                        .toList(),
                callbacks);
    }

    CompletableFuture<Boolean> dropEvent(long id, Executor callbacks) {
        requireOutside();
        return ObjectReplies.passOn(
                dropSession.submit(OutcomeMachine.numbered(OutcomeMachine.DROP, id)),
                reply -> Boolean.valueOf(RequestCodec.textOf(reply)),
                callbacks);
    }

    ObjectStats stats() {
        long nowMillis = surroundings.clock().epochMillis();
        return ObjectStats.of(setup, machine.version(), counters, startMillis, nowMillis);
    }

    RaftNode<SessionReply<byte[]>> node() {
        return node;
    }

    RemoteHandler<byte[]> handler() {
        return new ObjectHandler<>(this, setup.model);
    }

    void requireOutside() {
        requireOutside(setup.model);
    }

    static void requireOutside(ObjectModel<?> model) {
        if (CommandRun.isInCommand(model)) {
            throw new IllegalStateException(
                    "A command cannot call its Replicated. Use the state, emit an event, or schedule a command");
        }
    }

    CompletableFuture<?> stopDelivery() {
        return delivery.stop();
    }

    void closeSessions() {
        callerSession.close();
        ownSession.close();
        dropSession.close();
    }

    void nodeClosed() {
        route.close();
        queries.close();
        keeper.recheck();
    }

    private final class Parts implements TransactionRunner.Program, SchemaKeeper.Member {
        @Override
        public CommandEffect run(byte[] request, UserCall call, long nowMillis) {
            counters.started(request, call);
            CommandEffect effect = CommandRun.run(
                    setup.model, request, call, nowMillis, surroundings.random(), surroundings.clock()::nanoTime);
            counters.ended(call, effect);
            return effect;
        }

        @Override
        public void rejected() {
            counters.rejected();
        }

        @Override
        public boolean accepts(TableSet data) {
            return machine.isUpgraded() && keeper.isSettled(data);
        }

        @Override
        public List<TableSet.Change> initialChanges(TableSet data) {
            return setup.model.initialChanges(data);
        }

        @Override
        public CompletableFuture<Boolean> submit(byte[] request) {
            return ownSession
                    .submit(request)
                    .thenApply(reply -> RequestCodec.Reply.of(reply) == RequestCodec.Reply.RESULT);
        }

        @Override
        public void checked() {
            feeds.forEach(ChangeFeed::restored);
            Optional.ofNullable(runner).ifPresent(TransactionRunner::wake);
        }
    }
}
