package io.jangada.objects;

import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.objects.json.Binding;
import io.jangada.objects.outcome.ChangeFeed;
import io.jangada.objects.outcome.EventPump;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.OutcomeNode;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TransactionRunner;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the parts of a replicated object to a node. It has no threads, so a simulation can run it. */
final class ObjectMember<S> {
    /** A command stays in flight for two commits. */
    static final SessionOptions OPTIONS = SessionOptions.DEFAULT.withWaiting(true).withMaxInFlight(256);

    /** The classes, the listeners and the settings of a member. */
    record Setup<S>(
            ObjectModel<S> model,
            EventPump.Receiver events,
            List<Consumer<ChangeFeed.Difference>> changes,
            SessionOptions options,
            TransactionRunner.Bounds bounds) {}

    private final RaftNode<SessionReply<byte[]>> node;
    private final OutcomeMachine machine;
    private final Setup<S> setup;
    private final Surroundings surroundings;
    private final OutcomeNode callers;
    private final EventPump delivery;
    private final SessionKeeper callerSession;

    /** For the listener and the operator, who must not queue after other callers. */
    private final SessionKeeper ownSession;

    private final AtomicBoolean marked = new AtomicBoolean();
    private volatile @Nullable TransactionRunner runner;

    ObjectMember(
            RaftNode<SessionReply<byte[]>> node, OutcomeMachine machine, Setup<S> setup, Surroundings surroundings) {
        this.node = node;
        this.machine = machine;
        this.setup = setup;
        this.surroundings = surroundings;
        this.callers = new OutcomeNode(node, machine, setup.options.deadline(), surroundings);
        this.delivery = new EventPump(node, machine, setup.events, surroundings);
        this.callerSession = new SessionKeeper(callers, setup.options, surroundings.clock());
        this.ownSession = new SessionKeeper(callers, OPTIONS, surroundings.clock());
    }

    void start() {
        machine.onChange(this::changed);
        setup.changes.forEach(listener -> new ChangeFeed(machine, listener, surroundings).start());
        Observation unused = node.whileLeading(term -> {
            TransactionRunner started = new TransactionRunner(
                    term,
                    node::groupTime,
                    machine,
                    (request, call, nowMillis) -> setup.model.run(request, call, nowMillis, surroundings.random()),
                    setup.bounds,
                    setup.options.deadline(),
                    surroundings);
            runner = started;
            term.ended().thenRun(() -> runner = null);
            started.wake();
            delivery.lead(term);
        });
    }

    private void changed() {
        TransactionRunner current = runner;
        if (current != null) {
            current.wake();
        }
        if (machine.version().isUsed() && !marked.get() && marked.compareAndSet(false, true)) {
            surroundings.threads().execute(() -> {
                if (needsSnapshot()) {
                    node.takeSnapshot();
                }
            });
        }
    }

    /** A start finds the format of the data in a snapshot, and without one must read the whole log. */
    boolean needsSnapshot() {
        return machine.version().isUsed() && node.newestSnapshot().isEmpty();
    }

    <R extends @Nullable Object> CompletableFuture<R> execute(
            Command<? super S, R> command, Executor callbacks) {
        requireOutside();
        boolean ofListener = delivery.isInListener();
        byte kind = ofListener ? OutcomeMachine.LISTENER_COMMAND : OutcomeMachine.COMMAND;
        return ObjectModel.call(
                setup.model.commands,
                command,
                json -> (ofListener ? ownSession : callerSession).submit(ObjectModel.framed(kind, json)),
                callbacks);
    }

    <R extends @Nullable Object> CompletableFuture<R> read(
            ReadLevel level, Query<? super S, R> query, Executor callbacks) {
        requireOutside();
        CompletableFuture<R> result = callers.query(level, call -> setup.model.read(query, call));
        return ObjectReplies.passOn(result, value -> value, callbacks);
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
                ownSession.submit(OutcomeMachine.numbered(OutcomeMachine.DROP, id)),
                reply -> Boolean.valueOf(RequestCodec.textOf(reply)),
                callbacks);
    }

    RaftNode<SessionReply<byte[]>> node() {
        return node;
    }

    RaftNode<SessionReply<byte[]>> nodeForClients() {
        return callers;
    }

    byte[] query(byte[] request) {
        return setup.model.query(request, OutcomeNode.currentRead());
    }

    void requireOutside() {
        if (setup.model.isInCommand()) {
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
    }

    void nodeClosed() {
        callers.endCalls();
    }
}
