package io.jangada.objects;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.RaftStatus;
import io.jangada.objects.json.JsonOut;
import io.jangada.objects.json.Shapes;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.json.ValueShape;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Connects the parts of a replicated object to its node. It has no threads, so a simulation can run it. */
final class ObjectMember<S> implements ObjectMode<S> {
    static final SessionOptions OPTIONS = SessionOptions.DEFAULT.withWaiting(true);

    final RaftNode<SessionReply<byte[]>> node;
    final ObjectMachine<S> machine;
    final SessionClock clock;
    final SchemaGate gate;
    final GatedNode gated;
    final EventDelivery delivery;

    /** For the gate, the delivery and the listener, which must not queue after the commands that wait for them. */
    final SessionKeeper ownSession;

    private final SessionKeeper callerSession;
    private final ValueShape anything = Shapes.anything();

    ObjectMember(
            RaftNode<SessionReply<byte[]>> node,
            ObjectMachine<S> machine,
            SessionOptions options,
            SessionClock clock,
            OutboxListener<Object> listener,
            Executor listenerThread) {
        this.node = node;
        this.machine = machine;
        this.clock = clock;
        this.ownSession = new SessionKeeper(node, OPTIONS, clock);
        this.gate = new SchemaGate(node, machine, ownSession, clock);
        this.gated = new GatedNode(node, gate, machine.events, clock);
        this.callerSession = new SessionKeeper(gated, options, clock);
        this.delivery = new EventDelivery(this, listener, listenerThread);
        machine.snapshotSoon = node::takeSnapshot;
        RaftStatus status = node.status().raft();
        machine.replaysAloneTo.complete(status.currentMembership().voters().size() == 1 ? status.lastIndex() : 0);
    }

    @Override
    public void start() {
        gate.start();
        delivery.start();
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> execute(
            Command<? super S, R> command, Executor callbacks) {
        requireOutside();
        boolean ofListener = Thread.currentThread().equals(delivery.caller);
        return machine.model.commandCodec.call(
                command,
                bytes -> {
                    // An unregistered class can have the name of a registered one.
                    String unused = machine.model.commands.lineOf(command);
                    bytes[1] = ofListener ? RequestCodec.LISTENER_COMMAND : RequestCodec.COMMAND;
                    return (ofListener ? ownSession : callerSession)
                            .submit(bytes)
                            .thenCompose(this::madeFinal);
                },
                callbacks);
    }

    /** Reports an undone command after a snapshot, because a replay with corrected code would apply it. */
    private CompletableFuture<byte[]> madeFinal(byte[] reply) {
        return RequestCodec.kindOf(reply) == ObjectReplies.REJECTED
                ? node.takeSnapshot().handle((snapshot, failure) -> reply)
                : CompletableFuture.completedFuture(reply);
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> read(
            ReadLevel level, Query<? super S, R> query, Executor callbacks) {
        requireOutside();
        CompletableFuture<R> copied = node.read(level, () -> {
            try {
                return machine.read(query, result -> JsonOut.copy(anything, result));
            } catch (UnstorableException e) {
                throw new ResultLostException(e.getMessage());
            } catch (Throwable e) {
                // The original can refer to the state.
                throw ObjectReplies.exceptionOf(ObjectReplies.failed(e));
            }
        });
        return ObjectReplies.passOn(copied, result -> result, callbacks);
    }

    @Override
    public RaftNode<SessionReply<byte[]>> node() {
        return node;
    }

    @Override
    public RaftNode<SessionReply<byte[]>> nodeForClients() {
        return gated;
    }

    @Override
    public byte[] query(byte[] request) {
        return machine.query(request);
    }

    @Override
    public CompletableFuture<?> stopDelivery() {
        return delivery.stop();
    }

    @Override
    public boolean needsSnapshot() {
        return !machine.enabled.isEmpty();
    }

    @Override
    public void requireOutside() {
        if (Thread.currentThread().equals(machine.caller)) {
            throw new IllegalStateException(
                    "A command or query cannot call its Replicated. Use the state, or emit an event");
        }
    }

    @Override
    public void closeSessions() {
        callerSession.close();
        ownSession.close();
    }
}
