package io.jangada.admin;

import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs blocking tasks in virtual time. Each task has a thread, but only one thread runs at a time. */
final class SimulatedTime implements AutoCloseable {
    private static final long MILLI = 1_000_000;
    private static final Pattern RANDOM_NAME = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    final Scheduler scheduler = new Scheduler();
    final Random random;
    final VirtualNetwork network;
    final List<String> trace = new ArrayList<>();
    final Set<SimulatedBackups.Deed> deeds = EnumSet.noneOf(SimulatedBackups.Deed.class);
    /** The probability of a long pause, and of other faults of a call. */
    double faultRate;

    private final Semaphore yielded = new Semaphore(0);
    private final List<Semaphore> tasks = new ArrayList<>();
    private @Nullable Semaphore current;
    private @Nullable Throwable failure;
    private boolean closed;

    /** Ends a task at once, as {@code kill -9} does. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    SimulatedTime(long seed) {
        SimRandom source = new SimRandom(seed);
        random = new Random(source.next());
        network = new VirtualNetwork(scheduler, source, MILLI / 2);
    }

    /** Starts the faults of messages, and those of calls at this rate. */
    void startFaults(double rate) {
        faultRate = rate;
        network.startFaults();
    }

    void endFaults() {
        faultRate = 0;
        network.endFaults();
    }

    void note(String event) {
        trace.add(scheduler.now() / MILLI + " ms: " + RANDOM_NAME.matcher(event).replaceAll(""));
    }

    void afterUpTo(long millis, Runnable action) {
        scheduler.after(random.nextLong(millis * MILLI), action);
    }

    /** Starts a task, which may call the methods that wait. */
    void spawn(Runnable body) {
        Semaphore turn = new Semaphore(0);
        tasks.add(turn);
        new Thread(() -> {
                    turn.acquireUninterruptibly();
                    try {
                        body.run();
                    } catch (Killed e) {
                        note("the operator is killed");
                    } catch (RuntimeException | Error e) {
                        failure = e;
                    } finally {
                        tasks.remove(turn);
                        yielded.release();
                    }
                })
                .start();
        scheduler.after(0, () -> resume(turn));
    }

    private void resume(Semaphore turn) {
        current = turn;
        turn.release();
        yielded.acquireUninterruptibly();
        current = null;
    }

    /** Waits in a task. Outside of tasks, runs all events until then. */
    void sleepUntil(BooleanSupplier done) {
        Semaphore turn = current;
        if (turn == null) {
            while (failure == null && !done.getAsBoolean()) {
                if (!scheduler.runNext() || scheduler.now() > 3_600_000 * MILLI) {
                    throw new AssertionError("a command does not end");
                }
            }
            if (failure != null) {
                throw new AssertionError(failure);
            }
        } else {
            poll(turn, done);
            suspend(turn);
        }
    }

    private void poll(Semaphore turn, BooleanSupplier done) {
        afterUpTo(10, () -> {
            if (done.getAsBoolean()) {
                resume(turn);
            } else {
                poll(turn, done);
            }
        });
    }

    private void suspend(Semaphore turn) {
        yielded.release();
        turn.acquireUninterruptibly();
        if (closed) {
            throw new Killed();
        }
    }

    void sleepUpTo(long millis) {
        AtomicBoolean over = new AtomicBoolean();
        afterUpTo(millis, () -> over.set(true));
        sleepUntil(over::get);
    }

    boolean drawsFault() {
        return random.nextDouble() < faultRate;
    }

    /**
     * Lets the others run, sometimes for longer than an election or a timeout takes. Has no effect outside of tasks.
     */
    void mayPause() {
        if (current != null && drawsFault()) {
            sleepUpTo(random.nextInt(4) == 0 ? 15_000 : 2_000);
        } else if (current != null && random.nextInt(3) == 0) {
            sleepUpTo(10);
        }
    }

    void awaitTasks() {
        sleepUntil(tasks::isEmpty);
    }

    @Override
    public void close() {
        closed = true;
        while (!tasks.isEmpty()) {
            resume(tasks.get(0));
        }
    }
}
