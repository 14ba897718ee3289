package io.jangada.labs;

import io.jangada.api.spi.Clock;
import io.jangada.node.LocalNode;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time: one thread runs at a time, in an order that the seed determines, and the clock jumps to the next event.
 *
 * <p>A thread that waits executes the scheduled events itself until it can continue. So a scenario with one thread
 * never switches threads. With several threads, the right to run is passed from one to the next.
 */
public final class VirtualTime implements LabTime {
    private static final long MAX_EVENTS = 100_000_000;

    private final Scheduler scheduler = new Scheduler();
    private final SimRandom chance;
    private final Deque<Fiber> woken = new ArrayDeque<>();
    private final List<Fiber> alive = new ArrayList<>();
    private volatile @Nullable Fiber running;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private @Nullable Fiber first;
    private boolean inEvent;
    private boolean completed;
    private boolean closing;

    public VirtualTime(long seed) {
        this.chance = new SimRandom(seed).fork("virtual time");
    }

    /** A thread that runs only when {@link #running} refers to it. */
    private final class Fiber implements LabThread {
        private final Thread thread;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private boolean begun;
        private boolean isWoken;
        private boolean over;

        /** Creates the fiber of the thread that has called {@link #run}. */
        Fiber() {
            this.thread = Thread.currentThread();
            this.begun = true;
        }

        Fiber(String name, Runnable body) {
            this.thread = new Thread(() -> runThread(body), name);
            thread.setDaemon(true);
        }

        private void runThread(Runnable body) {
            awaitTurn();
            Throwable thrown = closing ? null : LabEnded.guard(VirtualTime.this, body);
            over = true;
            alive.remove(this);
            if (thrown == null) {
                ended.complete(true);
            } else {
                ended.completeExceptionally(thrown);
            }
            passOnAfterEnd();
        }

        void awaitTurn() {
            boolean interrupted = false;
            while (running != this) {
                LockSupport.park(this);
                interrupted |= Thread.interrupted();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void join() {
            await(ended);
        }
    }

    private void wake(Fiber fiber) {
        if (!fiber.isWoken && !fiber.over) {
            fiber.isWoken = true;
            woken.add(fiber);
        }
    }

    /**
     * Returns the next thread to run; null if all of them wait. After a failure, this is the first thread, which ends
     * the lab.
     */
    private @Nullable Fiber nextWoken() {
        if (failure.get() != null) {
            return first;
        }
        Fiber next = woken.poll();
        while (next != null && next.over) {
            // This thread has continued and ended without being scheduled, because its condition was already met.
            next = woken.poll();
        }
        if (next != null) {
            next.isWoken = false;
        }
        return next;
    }

    private void pass(Fiber next) {
        running = next;
        if (next.begun) {
            LockSupport.unpark(next.thread);
        } else {
            next.begun = true;
            next.thread.start();
        }
    }

    private Fiber current() {
        Fiber present = running;
        if (present == null || present.thread != Thread.currentThread()) {
            throw RealTime.notInLab();
        }
        return present;
    }

    /** Before the start of the lab, any thread may schedule events. */
    private void requireLabThread() {
        Fiber present = running;
        if (present != null && present.thread != Thread.currentThread()) {
            throw RealTime.notInLab();
        }
    }

    private void waitUntil(BooleanSupplier isDone) {
        Fiber me = current();
        if (inEvent) {
            throw new IllegalStateException(
                    "timers, message handlers and consumers must not wait; use spawn() to start a thread that may");
        }
        requireRunning(me);
        while (!isDone.getAsBoolean()) {
            Fiber next = nextWoken();
            if (next == null) {
                advance();
            } else if (next != me) {
                pass(next);
                me.awaitTurn();
            }
            requireRunning(me);
        }
    }

    private void requireRunning(Fiber me) {
        if (Thread.interrupted()) {
            fail(RealTime.interruptedByOthers());
        }
        if (closing || (me == first && failure.get() != null)) {
            throw new LabEnded();
        }
    }

    /** Passes on the right to run after the current thread has ended. */
    private void passOnAfterEnd() {
        Fiber main = first;
        if (main == null) {
            throw new IllegalStateException("a thread has ended, but run() was never called");
        }
        Fiber next = closing ? main : nextWoken();
        while (next == null) {
            advance();
            next = nextWoken();
        }
        pass(next);
    }

    private void advance() {
        inEvent = true;
        LabEnded.guard(this, () -> {
            if (!scheduler.runNext()) {
                throw new IllegalStateException("deadlock: all threads of the lab wait, and no event is scheduled");
            }
            if (scheduler.executed() > MAX_EVENTS) {
                throw new IllegalStateException("the lab has not ended after " + MAX_EVENTS + " events");
            }
        });
        inEvent = false;
    }

    @Override
    public void run(Runnable body) {
        if (first != null) {
            throw new IllegalStateException("run() was called before; create a new lab");
        }
        Fiber main = new Fiber();
        first = main;
        running = main;
        LabEnded.guard(this, () -> {
            body.run();
            completed = true;
        });
        close();
        Throwable cause = failure.get();
        if (cause != null) {
            throw RealTime.unchecked(cause);
        }
        if (!completed) {
            throw new LabEnded();
        }
    }

    /** Ends the lab. Must be called by the thread that has called {@link #run}, or before that. */
    @Override
    public void close() {
        Fiber main = first;
        if (main != null && main.thread != Thread.currentThread()) {
            throw new IllegalStateException("only the thread that called run() may close virtual time; use fail() in "
                    + Thread.currentThread().getName());
        }
        closing = true;
        alive.removeIf(fiber -> !fiber.begun);
        while (main != null && !alive.isEmpty()) {
            pass(alive.get(0));
            main.awaitTurn();
        }
    }

    @Override
    public LabThread spawn(String name, Runnable body) {
        requireLabThread();
        if (closing) {
            throw new LabEnded();
        }
        Fiber fiber = new Fiber(name, body);
        alive.add(fiber);
        scheduler.after(chance.between(1_000, 20_000), () -> wake(fiber));
        return fiber;
    }

    @Override
    public void sleep(long millis) {
        long until = scheduler.now() + TimeUnit.MILLISECONDS.toNanos(millis);
        Fiber me = current();
        scheduler.at(until, () -> wake(me));
        waitUntil(() -> scheduler.now() >= until);
    }

    @Override
    public <T> T await(CompletableFuture<T> future) {
        if (!future.isDone()) {
            Fiber me = current();
            future.whenComplete((value, thrown) -> wake(me));
            waitUntil(future::isDone);
        }
        return RealTime.valueOf(future);
    }

    @Override
    public Alarm after(long delayNanos, Runnable action) {
        requireLabThread();
        scheduler.after(delayNanos, action);
        return () -> {
            // An unused timer costs nothing in virtual time.
        };
    }

    @Override
    public void hop(Runnable action) {
        requireLabThread();
        scheduler.after(20_000 + chance.exponential(30_000), action);
    }

    @Override
    public boolean isReal() {
        return false;
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long nanoTime() {
                return scheduler.now();
            }

            @Override
            public long epochMillis() {
                return scheduler.now() / 1_000_000;
            }
        };
    }

    @Override
    public long elapsedNanos() {
        return scheduler.now();
    }

    @Override
    public void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
    }

    @Override
    public Consumption consumption(String name, Consumer<ApplyMsg> consumer) {
        return new VirtualConsumption(consumer);
    }

    @Override
    public RunningNode start(LocalNode<?> node) {
        return new VirtualTimeNode(node, scheduler, chance.fork("node " + chance.next()));
    }

    /** An unbounded channel. The consumer is called by a scheduled event. */
    private final class VirtualConsumption implements Consumption {
        private final Consumer<ApplyMsg> consumer;
        private final Deque<ApplyMsg> queue = new ArrayDeque<>();
        private boolean begun;
        private boolean planned;
        private boolean closed;

        VirtualConsumption(Consumer<ApplyMsg> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void put(ApplyMsg message) {
            if (!closed) {
                queue.add(message);
                plan();
            }
        }

        @Override
        public void begin() {
            begun = true;
            plan();
        }

        private void plan() {
            if (begun && !planned && !closed && !queue.isEmpty()) {
                planned = true;
                scheduler.after(chance.between(500, 5_000), this::consume);
            }
        }

        private void consume() {
            planned = false;
            ApplyMsg next = closed ? null : queue.poll();
            if (next != null) {
                consumer.accept(next);
                plan();
            }
        }

        @Override
        public void close() {
            closed = true;
            queue.clear();
        }
    }
}
