package io.jangada.testkit.sim.node;

import io.jangada.api.RaftNode;
import io.jangada.api.ResultAt;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.notice.Notice;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimCommand.Kind;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Proposes commands in all the ways that a node offers, waits for barriers, and checks the results. */
final class SimProposals {
    private static final String RESULTS = "CallResults";
    private static final int TIMERS = 6;
    /** More commands than the loop takes in one turn, and than the applier has in one batch. */
    private static final int HUGE_BATCH = 4_200;

    private final SimWorld world;
    private final SimRandom chance;
    private final LongSupplier serials;
    private boolean hugeBatchLeft;

    SimProposals(SimWorld world, LongSupplier serials) {
        this.world = world;
        this.chance = world.chance().fork("proposals");
        this.serials = serials;
        // Such a batch costs as much as several simulations.
        this.hugeBatchLeft = Plans.hasLargeInbox(world.plan().limits()) && chance.chance(0.25);
    }

    /** Returns the bytes of a command with a new serial number. */
    byte[] next(Kind kind, int number, byte[] body) {
        return SimCommand.encode(kind, number, serials.getAsLong(), body);
    }

    private byte[] note() {
        return next(Kind.NOTE, 0, new byte[chance.below(16)]);
    }

    /** Reports a command that has just been proposed, and later its outcome, to the checkers. */
    void track(ObservedProcess process, byte[] command, CompletableFuture<Long> result) {
        long serial = SimCommand.decode(command).serial();
        world.proposed(process.id(), serial);
        process.barriers().proposed(serial);
        process.then(result, (index, failure) -> {
            if (index != null) {
                world.acknowledged(serial, index);
                process.barriers().succeeded(serial, index);
            } else {
                if (failure != null && failure.hadNoEffect()) {
                    world.checks().refused(serial);
                }
                process.barriers().failed(serial);
            }
        });
    }

    /** Sets a timer to a time close to that of this node's clock, or cancels one. */
    void setTimer(ObservedProcess process) {
        if (!process.state().timers().isSupported()) {
            return;
        }
        long timeoutMillis = world.plan().timing().electionTimeoutMaxNanos() / 1_000_000;
        // Rounded, so that some timers have the same time.
        long dueMillis = (process.machine().clock().epochMillis() + chance.exponential(timeoutMillis)) / 100 * 100;
        byte[] body = chance.chance(0.1)
                ? new byte[0]
                : ByteBuffer.allocate(Long.BYTES).putLong(dueMillis).array();
        byte[] command = next(Kind.TIMER, chance.below(TIMERS), body);
        track(process, command, process.client().propose(command));
    }

    /** Proposes a command with a timeout of its own, or asks for its position. */
    void proposeOne(ObservedProcess process) {
        RaftNode<Long> node = process.client();
        byte[] command = note();
        Duration timeout = process.expectedSettings().requestTimeout();
        CompletableFuture<Long> result;
        switch (chance.below(3)) {
            case 0 -> {
                timeout = timeout();
                result = node.propose(command, timeout);
            }
            case 1 -> result = node.proposeForPosition(command).thenApply(at -> indexOf(process, at));
            default -> {
                List<LogPosition> reported = new ArrayList<>();
                result = node.propose(command, reported::add).thenApply(index -> indexOf(process, index, reported));
            }
        }
        track(process, command, result);
        process.expectEnd("propose", result, timeout);
    }

    private Duration timeout() {
        return Duration.ofNanos(1 + chance.exponential(world.plan().timing().electionTimeoutMaxNanos()));
    }

    private long indexOf(ObservedProcess process, ResultAt<Long> at) {
        return indexOf(process, at.result(), List.of(at.position()));
    }

    private long indexOf(ObservedProcess process, long index, List<LogPosition> reported) {
        LogPosition committed = new LogPosition(index, world.checks().committedTerm(index));
        if (!reported.equals(List.of(committed))) {
            process.report(RESULTS, "reports the positions " + reported + " for the command at " + committed);
        }
        world.stats().deed(Deed.POSITION_REPORTED);
        return index;
    }

    /** Makes a few calls in quick succession, so that commands and barriers wait in the queues together. */
    void burst(ObservedProcess process) {
        for (int calls = 1 + chance.below(3); calls > 0; calls--) {
            if (world.plan().has(Activity.BATCHES) && chance.chance(0.6)) {
                proposeAll(process);
            } else {
                byte[] command = note();
                track(process, command, process.client().propose(command));
            }
        }
        if (world.plan().has(Activity.BARRIERS) && chance.chance(0.6)) {
            barrier(process, chance.chance(0.8));
        }
    }

    /** Returns the time between two steps of a burst. */
    long gapNanos() {
        return chance.exponential(world.plan().disk().minSyncNanos());
    }

    void proposeAll(ObservedProcess process) {
        List<byte[]> commands = new ArrayList<>();
        int maxBytes = process.machine().config().limits().maxCommandBytes();
        int size = batchSize(process);
        for (int i = 0; i < size; i++) {
            boolean tooLarge = maxBytes <= 16 << 10 && chance.chance(0.02);
            commands.add(tooLarge ? next(Kind.NOTE, 0, new byte[maxBytes]) : note());
        }
        RaftStatus status = process.node().status().raft();
        boolean fits = fitsOneMessage(commands, process.machine().config().limits());
        List<CompletableFuture<Long>> results = process.client().proposeAll(commands);
        if (status.leads() && fits) {
            world.order()
                    .batched(IntStream.range(0, size)
                            .filter(i -> !results.get(i).isDone())
                            .mapToObj(i -> SimCommand.serialOf(commands.get(i)))
                            .toList());
        }
        for (int i = 0; i < size; i++) {
            boolean tooLarge = commands.get(i).length > maxBytes;
            track(process, commands.get(i), results.get(i));
            long serial = SimCommand.serialOf(commands.get(i));
            process.then(results.get(i), (index, failure) -> {
                if (failure instanceof OverloadedException full && full.limit() == OverloadedException.Limit.SPACE) {
                    world.order().rejected(serial);
                }
                requireOwnOutcome(process, tooLarge, failure);
            });
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
        process.expectEnd(
                "proposeAll of " + size, all, process.expectedSettings().requestTimeout());
        process.then(all, (nothing, failure) -> {
            if (status.leads()) {
                requireConsecutive(process, results, status.term(), fits);
            }
        });
    }

    private static boolean fitsOneMessage(List<byte[]> commands, Limits limits) {
        long weight = commands.stream()
                .filter(command -> command.length <= limits.maxCommandBytes())
                .mapToLong(command -> Entry.weightOf(command.length))
                .sum();
        return commands.size() <= Notice.MAX_COUNT
                && weight <= Math.max(limits.maxAppendBytes(), limits.maxCommandBytes());
    }

    private int batchSize(ObservedProcess process) {
        // Late in the run, because each later restart may apply the batch again.
        if (hugeBatchLeft
                && process.host().leads()
                && world.scheduler().now() > world.plan().chaosNanos() / 3 * 2) {
            hugeBatchLeft = false;
            return HUGE_BATCH;
        }
        return chance.chance(0.01) ? chance.below(200) : chance.below(6);
    }

    private static void requireOwnOutcome(ObservedProcess process, boolean tooLarge, @Nullable RaftException failure) {
        if (tooLarge != (failure instanceof CommandTooLargeException)) {
            process.report(RESULTS, "ends a command of a batch with " + failure + "; too large: " + tooLarge);
        }
    }

    /** Checks the successful commands of a batch whose node led in this term. A later leader needs one message. */
    private void requireConsecutive(
            ObservedProcess process, List<CompletableFuture<Long>> results, long term, boolean oneMessage) {
        long previous = 0;
        int succeeded = 0;
        // Each of these calls may have taken an index, for example within an installed snapshot.
        int unknown = 0;
        for (CompletableFuture<Long> result : results) {
            long index = result.isCompletedExceptionally() ? 0 : result.join();
            if (previous > 0
                    && index > 0
                    && (index <= previous || index > previous + 1 + unknown)
                    && (oneMessage || world.checks().committedTerm(previous) == term)) {
                process.report(
                        "BatchOrder",
                        "leads, and applies a command of a batch at " + index + " and the one before it at "
                                + previous);
            }
            if (index > 0) {
                previous = index;
                succeeded++;
                unknown = 0;
            } else if (result.handle((none, failure) -> failure).join() instanceof OutcomeUnknownException) {
                unknown++;
            }
        }
        if (succeeded > 1) {
            world.stats().deed(succeeded == HUGE_BATCH ? Deed.HUGE_BATCH_APPLIED : Deed.BATCH_APPLIED);
        }
    }

    /** @param withCommands whether to call {@code barrier}, or else {@code readBarrier} */
    void barrier(ObservedProcess process, boolean withCommands) {
        process.usedBarrier |= withCommands;
        RaftStatus status = process.node().status().raft();
        long asked = world.scheduler().now();
        long serial = withCommands ? process.barriers().lastSerial() : 0;
        Duration timeout = withCommands ? timeout() : process.expectedSettings().requestTimeout();
        CompletableFuture<Long> passed = withCommands
                ? process.client().barrier(timeout)
                : process.client().readBarrier();
        process.expectEnd(withCommands ? "barrier" : "readBarrier", passed, timeout);
        process.then(passed, (index, failure) -> {
            if (index == null) {
                return;
            }
            long applied = process.node().status().appliedIndex();
            if (index > applied) {
                process.report("BarrierPromises", "ends a barrier with index " + index + " after applying " + applied);
            }
            world.checks().answered(process.id(), asked, index);
            process.barriers().passed(serial, index);
            if (withCommands && status.leads()) {
                world.bound().barrierPassed(process.id(), status.term());
            }
            world.stats().deed(Deed.BARRIER_PASSED);
        });
    }
}
