package io.jangada.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.RaftException;
import java.util.BitSet;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends numbered commands and linearizable reads to random nodes at a fixed rate, and records their outcomes. Each
 * command is sent once and without a session, because a session would hide a command that the nodes double.
 */
final class SoakLoad implements AutoCloseable {
    static final int COMMANDS_PER_SECOND = 400;
    private static final int BURST = 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final SoakGroup group;
    private final Random random;
    private final BitSet acknowledged;
    private final BitSet rejected;
    private int sent;
    private int open;
    private int reads;
    private boolean paused;
    private @Nullable Throwable violation;

    SoakLoad(SoakGroup group, int capacity, long seed) {
        this.group = group;
        random = new Random(seed);
        acknowledged = new BitSet(capacity);
        rejected = new BitSet(capacity);
        timer.scheduleWithFixedDelay(this::sendBurst, 0, 1000 * BURST / COMMANDS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private synchronized void sendBurst() {
        if (paused) {
            return;
        }
        try {
            SoakGroup.Member member = group.member(random.nextInt(SoakGroup.SIZE));
            read(member, acknowledged.length() - 1);
            for (int i = 0; i < BURST; i++) {
                propose(member, sent++);
            }
        } catch (RuntimeException e) {
            violation = e;
        }
    }

    private void propose(SoakGroup.Member member, int number) {
        track(member.node().propose(SoakLedger.command(number)), (result, failure) -> {
            if (failure == null) {
                assertThat(result).as("the result of a command").isEqualTo(number);
                acknowledged.set(number);
            } else if (failure.hadNoEffect()) {
                rejected.set(number);
            }
        });
    }

    private void read(SoakGroup.Member member, int number) {
        track(member.node().read(() -> number < 0 || member.ledger().has(number)), (found, failure) -> {
            if (failure == null) {
                assertThat(found)
                        .as("node %s has the acknowledged command %d", member.id(), number)
                        .isTrue();
                reads++;
            }
        });
    }

    private <T> void track(CompletableFuture<T> request, BiConsumer<T, @Nullable RaftException> outcome) {
        open++;
        request.whenCompleteAsync(
                (result, failure) -> {
                    synchronized (this) {
                        try {
                            outcome.accept(result, (RaftException) failure);
                        } catch (AssertionError | ClassCastException e) {
                            violation = failure == null ? e : failure;
                        }
                        if (--open % BURST == 0) {
                            notifyAll();
                        }
                    }
                },
                timer);
    }

    /** Resumes the load, and waits until the group has acknowledged this many further commands. */
    synchronized void run(int commands) throws InterruptedException {
        paused = false;
        int target = acknowledged.cardinality() + commands;
        await("the group acknowledges commands", () -> acknowledged.cardinality() >= target);
    }

    /** Pauses the load, and waits for all open requests. */
    synchronized void pause() throws InterruptedException {
        paused = true;
        await("every future completes", () -> open == 0);
    }

    private void await(String expectation, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (violation == null && !condition.getAsBoolean()) {
            long left = deadline - System.nanoTime();
            assertThat(left).as(expectation).isPositive();
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        if (violation != null) {
            throw new AssertionError("A request had a wrong outcome", violation);
        }
    }

    /** Compares a ledger with the outcomes of all commands. The load must be paused. */
    synchronized void verify(SoakLedger.Content ledger) {
        BitSet applied = ledger.numbers();
        assertThat(acknowledged.stream().filter(number -> !applied.get(number)))
                .as("lost commands")
                .isEmpty();
        assertThat(rejected.stream().filter(applied::get))
                .as("rejected commands that took effect")
                .isEmpty();
        assertThat(ledger.commands() - applied.cardinality())
                .as("doubled commands")
                .isZero();
    }

    synchronized String summary() {
        int unknown = sent - acknowledged.cardinality() - rejected.cardinality();
        return "%d acknowledged, %d rejected, %d unknown, %d reads"
                .formatted(acknowledged.cardinality(), rejected.cardinality(), unknown, reads);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
