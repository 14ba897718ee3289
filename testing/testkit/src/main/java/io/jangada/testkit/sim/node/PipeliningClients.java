package io.jangada.testkit.sim.node;

import io.jangada.api.NodeStatus;
import io.jangada.api.error.NotLeaderException;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Clients that do not wait for their commands. They also cancel and retry, and send equal and large commands. */
final class PipeliningClients {
    private static final byte[] EQUAL = SimCommand.encode(SimCommand.Kind.EQUAL, 0, 0, new byte[0]);
    private static final int LARGE_BYTES = 8_000;

    private final SimWorld world;
    private final SimRandom chance;
    private final SimProposals proposals;
    private final LongSupplier serials;
    private boolean stopped;

    PipeliningClients(SimWorld world, SimProposals proposals, LongSupplier serials) {
        this.world = world;
        this.chance = world.chance().fork("pipelines");
        this.proposals = proposals;
        this.serials = serials;
    }

    void stop() {
        stopped = true;
    }

    /** Starts a series of commands, with pauses in which a message or a sync can end. */
    void start(ObservedProcess process) {
        long meanNanos = chance.chance(0.7)
                ? world.plan().network().minDelayNanos()
                : world.plan().timing().heartbeatIntervalNanos();
        long delayNanos = 0;
        for (int left = 2 + chance.below(8); left > 0; left--) {
            sendAfter(delayNanos, process);
            delayNanos += chance.chance(0.5) ? 0 : chance.exponential(meanNanos);
        }
    }

    private void sendAfter(long delayNanos, ObservedProcess process) {
        world.scheduler().after(delayNanos, () -> SimApplication.ifSupported(stopped ? null : process, this::send));
    }

    private void send(ObservedProcess process) {
        if (process.job != null && process.host().leads() && chance.chance(0.5)) {
            process.job.propose();
        }
        if (chance.chance(0.25)) {
            sendEqual(process);
        } else {
            send(process, chance.below(chance.chance(0.02) ? LARGE_BYTES : 16));
        }
    }

    void sendLarge(ObservedProcess process) {
        send(process, LARGE_BYTES);
    }

    private void send(ObservedProcess process, int bytes) {
        byte[] command = proposals.next(SimCommand.Kind.NOTE, 0, new byte[bytes]);
        // Different timeouts end commands in the middle of the queue.
        long timeoutNanos =
                1 + chance.exponential(world.plan().timing().electionTimeoutMaxNanos() * chance.pick(List.of(1, 4, 4)));
        long earlyNanos = world.scheduler().now() + timeoutNanos / 10 * 9;
        CompletableFuture<Long> result = process.client().propose(command, Duration.ofNanos(timeoutNanos));
        if (chance.chance(0.1)) {
            world.proposed(process.id(), SimCommand.decode(command).serial());
            world.scheduler().after(proposals.gapNanos(), () -> result.cancel(false));
            return;
        }
        proposals.track(process, command, result);
        process.then(result, (index, failure) -> {
            if (failure instanceof NotLeaderException
                    && world.scheduler().now() < earlyNanos
                    && mustWaitForLeader(process)) {
                process.report(
                        "Failover",
                        "fails a command before its timeout, although any leader may append it: " + failure);
            } else if (failure != null && failure.safeToRetry() && chance.chance(0.5)) {
                sendAfter(proposals.gapNanos(), process);
            }
        });
    }

    private boolean mustWaitForLeader(ObservedProcess process) {
        NodeStatus status = process.node().status();
        return process.isAlive()
                && process.machine().config().options().forwardProposals()
                && !process.usedBarrier
                && !process.host().isWitness()
                && !status.removed()
                && status.rejectedBy().isNone();
    }

    private void sendEqual(ObservedProcess process) {
        long serial = serials.getAsLong();
        world.equal().called();
        world.order().called(process.id(), serial);
        process.then(process.client().propose(EQUAL), (index, failure) -> {
            if (index != null) {
                world.equal().succeeded(index);
                world.order().applied(serial, index);
            } else if (failure != null && failure.hadNoEffect()) {
                world.equal().hadNoEffect();
            }
        });
    }
}
