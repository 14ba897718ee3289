package io.jangada.testkit.sim.node;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.session.Proposer;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimCommand.Kind;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients with production sessions, which send each attempt to a random node. The checkers require that a command takes
 * effect at most once and in the order of the calls, that its result is that of its execution, and that an unknown
 * outcome becomes final.
 */
final class SimSessions implements Proposer<String>, SessionClock {
    private static final int SESSIONS = 2;

    /**
     * A session and the serial numbers of its commands.
     *
     * @param open the commands in progress, in order
     * @param unknown the commands that have ended with an unknown outcome
     */
    private record Client(
            Session<String> session, Duration deadline, List<Long> open, List<Long> unknown, List<Long> all) {}

    private final SimWorld world;
    private final SimRandom chance;
    private final SimProposals proposals;
    private final Supplier<@Nullable ObservedProcess> anyProcess;
    private final List<Client> clients = new ArrayList<>();
    private @Nullable ReopeningClient reopening;
    private int opening;
    private boolean stopped;

    SimSessions(SimWorld world, SimProposals proposals, Supplier<@Nullable ObservedProcess> anyProcess) {
        this.world = world;
        this.chance = world.chance().fork("sessions");
        this.proposals = proposals;
        this.anyProcess = anyProcess;
    }

    /** Opens a session, submits commands in one, or rarely closes one. */
    void act() {
        clients.removeIf(client -> client.session().isOver());
        if (clients.size() + opening < SESSIONS) {
            open();
        } else if (chance.chance(0.2)) {
            reopening = reopening != null ? reopening : new ReopeningClient(world, proposals, this, drawOptions());
            reopening.act();
        } else if (!clients.isEmpty() && chance.chance(0.03)) {
            chance.pick(clients).session().close();
        } else if (!clients.isEmpty()) {
            Client client = chance.pick(clients);
            do {
                submit(client);
            } while (chance.chance(0.3));
        }
    }

    /**
     * Gives a state the sessions of another group. One has the id of an open session, and the result of its next
     * command.
     *
     * @return false if no session is open
     */
    boolean addForeignTo(SimStateMachine state) {
        if (clients.isEmpty()) {
            return false;
        }
        Client client = chance.pick(clients);
        long lagMillis = chance.chance(0.5) ? 0 : chance.between(0, epochMillis());
        state.sessions().replaceByForeign(client.session().id(), client.all().size() + 1L, new SessionClock() {
            @Override
            public long epochMillis() {
                return SimSessions.this.epochMillis() - lagMillis;
            }

            @Override
            public long nanoTime() {
                return world.scheduler().now();
            }

            @Override
            public void after(long delayNanos, Runnable task) {}
        });
        return true;
    }

    /** Closes all sessions, so that their keep-alives end. */
    void stop() {
        stopped = true;
        clients.forEach(client -> client.session().close());
        if (reopening != null) {
            reopening.close();
        }
    }

    private SessionOptions drawOptions() {
        long timeout = world.plan().timing().electionTimeoutMaxNanos();
        return new SessionOptions(
                (int) chance.between(1, 6),
                Duration.ofNanos(chance.between(timeout, 8 * timeout)),
                Duration.ofNanos(chance.between(timeout / 10, timeout)),
                Duration.ofNanos(timeout / 20),
                Duration.ofNanos(timeout / 2));
    }

    private void open() {
        SessionOptions options = drawOptions();
        opening++;
        ObservedProcess.then(world, Session.open(this, options, this), (session, failure) -> {
            opening--;
            if (session != null && stopped) {
                session.close();
            } else if (session != null) {
                clients.add(new Client(
                        session, options.deadline(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>()));
            }
        });
    }

    private void submit(Client client) {
        byte[] command = proposals.next(Kind.NOTE, 0, new byte[chance.below(16)]);
        long serial = SimCommand.decode(command).serial();
        client.open().add(serial);
        client.all().add(serial);
        long oldestOpen = client.open().get(0);
        List<Long> unknownBefore =
                client.unknown().stream().filter(ended -> ended < oldestOpen).toList();
        world.checks().proposed(serial);
        if (world.checks().sessionOrder().called(client.session(), serial) && oldestOpen != serial) {
            world.stats().deed(Deed.SESSION_PIPELINED);
        }
        Duration deadline = chance.chance(0.2) ? client.deadline().dividedBy(10) : client.deadline();
        CompletableFuture<String> result = client.session().submit(command, deadline);
        ObservedProcess.then(world, result, (index, failure) -> {
            client.open().remove(serial);
            world.trace().world(serial, () -> "session: serial " + serial + " " + (index == null ? failure : index));
            if (index != null) {
                world.checks().acknowledged(serial, Long.parseLong(index));
                world.stats().deed(Deed.SESSION_COMMAND);
                unknownBefore.forEach(world.checks()::settled);
                client.unknown().removeAll(unknownBefore);
            } else if (failure != null && failure.hadNoEffect()) {
                world.checks().refused(serial);
            } else if (failure instanceof OutcomeUnknownException) {
                client.unknown().add(serial);
            }
        });
        after(deadline.toNanos() + 1_000, () -> {
            if (!result.isDone()) {
                String what = "a session has not ended serial " + serial + " after its deadline of " + deadline;
                world.checks().report(new SafetyViolation("Deadlines", what));
            }
        });
    }

    @Override
    public CompletableFuture<SessionReply<String>> propose(byte[] attempt) {
        ObservedProcess process = anyProcess.get();
        if (process == null) {
            return CompletableFuture.failedFuture(new NodeClosedException("all nodes are stopped"));
        }
        byte[] command = proposals.next(Kind.SESSION, 0, attempt);
        CompletableFuture<Long> applied = process.client().propose(command);
        proposals.track(process, command, applied);
        // A lost reply makes the session repeat a command that has taken effect.
        return chance.chance(0.05)
                ? new CompletableFuture<>()
                : applied.thenApply(index -> process.state().sessions().replyAt(index));
    }

    @Override
    public long epochMillis() {
        return nanoTime() / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return world.scheduler().now();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        world.scheduler().after(delayNanos, task);
    }
}
