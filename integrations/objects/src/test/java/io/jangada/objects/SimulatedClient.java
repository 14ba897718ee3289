package io.jangada.objects;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.objects.json.RequestBindings;
import io.jangada.objects.outcome.KeyRows;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.session.Proposer;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionReply;
import io.jangada.session.internal.ReopeningSession;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The commands of a {@link ReplicatedClient}, on the clock and the links of a simulation. */
public final class SimulatedClient<S> extends ReopeningSession<byte[]> {
    private final Proposer<byte[]> link;
    private final RequestBindings commands;
    private final Duration keyLifetime;

    /** Creates a client with the commands, the options and the key lifetime of a builder. */
    public SimulatedClient(Replicated.Builder<S> builder, Proposer<byte[]> link, SessionClock clock) {
        this(builder.setup(), builder.keyLifetime, link, clock);
    }

    private SimulatedClient(ObjectMember.Setup<S> setup, Duration lifetime, Proposer<byte[]> link, SessionClock clock) {
        super(setup.options(), clock, Long.MAX_VALUE);
        this.link = link;
        this.commands = setup.model().commands;
        this.keyLifetime = lifetime;
    }

    /** Executes a command, with an idempotency key unless that is null. */
    public <R> CompletableFuture<R> execute(@Nullable String key, Command<? super S, R> command) {
        return ObjectModel.call(
                commands,
                command,
                json -> submit(RequestCodec.remoteCommand(
                        key == null ? json : KeyedRequest.of(key, keyLifetime).addTo(json))),
                Runnable::run);
    }

    /** Passes a session command to a member, as its server does. */
    public static CompletableFuture<SessionReply<byte[]>> serve(
            SimulatedReplica<?> replica, byte[] command, Duration timeout) {
        return replica.member.handler().propose(command.clone(), timeout);
    }

    /** Returns the number of stored idempotency keys, including expired ones. */
    public static CompletableFuture<Integer> countKeys(SimulatedReplica<?> replica) {
        return replica.member.query(
                ReadLevel.LINEARIZABLE,
                0,
                false,
                call -> call.data.table(KeyRows.BY_KEY).rows().size());
    }

    @Override
    protected CompletableFuture<Session<byte[]>> open() {
        return Session.open(link, options, clock);
    }

    @Override
    protected @Nullable Throwable failedToOpen(Throwable why) {
        return null;
    }

    @Override
    protected RaftException timedOut(Duration timeout) {
        return new NotLeaderException("The client has no session, and the command had no effect");
    }

    @Override
    protected RuntimeException closedFailure() {
        return new NodeClosedException("The client was closed");
    }
}
