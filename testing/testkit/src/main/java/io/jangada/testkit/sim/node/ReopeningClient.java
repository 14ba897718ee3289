package io.jangada.testkit.sim.node;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.session.Session;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionOptions;
import io.jangada.session.internal.ReopeningSession;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimCommand.Kind;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client that replaces an expired session, as remote clients, objects and coordination do. The checkers require the
 * order of its calls across all its sessions.
 */
final class ReopeningClient extends ReopeningSession<String> {
    private final SimWorld world;
    private final SimRandom chance;
    private final SimProposals proposals;
    private final SimSessions group;

    ReopeningClient(SimWorld world, SimProposals proposals, SimSessions group, SessionOptions options) {
        super(options.withWaiting(true), group, Long.MAX_VALUE);
        this.world = world;
        this.chance = world.chance().fork("reopening client");
        this.proposals = proposals;
        this.group = group;
    }

    /** Submits some commands. Keep-alives make an expiry rare, so the session is often deleted first. */
    void act() {
        Session<String> session = current();
        if (session != null && chance.chance(0.5)) {
            byte[] deletion = SessionCommand.close(session.id(), clock.epochMillis());
            ObservedProcess.then(world, group.propose(deletion), (reply, failure) -> submitSome());
        } else {
            submitSome();
        }
    }

    private void submitSome() {
        do {
            byte[] command = proposals.next(Kind.NOTE, 0, new byte[0]);
            long serial = SimCommand.decode(command).serial();
            world.checks().proposed(serial);
            world.checks().sessionOrder().called(this, serial);
            ObservedProcess.then(world, submit(command), (index, failure) -> {
                if (index != null) {
                    world.checks().acknowledged(serial, Long.parseLong(index));
                } else if (failure != null && failure.hadNoEffect()) {
                    world.checks().refused(serial);
                }
            });
        } while (chance.chance(0.6));
    }

    /** Some replies are slow, so that a later command can learn of the expiry first. */
    @Override
    protected CompletableFuture<Session<String>> open() {
        return Session.open(attempt -> group.propose(attempt).thenCompose(this::delayed), options, clock);
    }

    private <T> CompletableFuture<T> delayed(T reply) {
        CompletableFuture<T> arrived = new CompletableFuture<>();
        long delayNanos =
                chance.chance(0.3) ? chance.between(0, options.attemptTimeout().toNanos()) : 0;
        clock.after(delayNanos, () -> arrived.complete(reply));
        return arrived;
    }

    @Override
    protected @Nullable Throwable failedToOpen(Throwable why) {
        return null;
    }

    @Override
    protected RaftException timedOut(Duration timeout) {
        return new OverloadedException("no session within " + timeout);
    }

    @Override
    protected RuntimeException closedFailure() {
        return new NodeClosedException("the client is closed");
    }
}
