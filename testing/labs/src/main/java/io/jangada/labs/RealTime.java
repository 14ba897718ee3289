package io.jangada.labs;

import io.jangada.api.spi.Clock;
import io.jangada.node.LocalNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Real time, with the system clock and real threads. */
public final class RealTime implements LabTime {
    private static final long END_MILLIS = 10_000;

    private final long beganNanos = System.nanoTime();
    private final ScheduledThreadPoolExecutor timers = timer("lab-timer");
    private final Object lock = new Object();
    private final Set<Thread> threads = new HashSet<>();
    private final Set<RendezvousChannel> channels = new HashSet<>();
    private final Set<RunningNode> nodes = new HashSet<>();
    private @Nullable Thread first;
    private @Nullable Throwable failure;
    private boolean interruptedFirst;
    private boolean completed;
    private boolean closing;

    /** Returns an executor with one thread, which runs nothing after it has been shut down. */
    static ScheduledThreadPoolExecutor timer(String name) {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(1, body -> daemon(body, name), new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return timer;
    }

    private static Thread daemon(Runnable body, String name) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns the value of a completed future, or throws its exception. */
    static <T> T valueOf(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            throw unchecked(cause == null ? e : cause);
        }
    }

    /** Returns an unchecked exception as it is, and wraps a checked one. Throws an {@link Error}. */
    static RuntimeException unchecked(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        return thrown instanceof RuntimeException runtime ? runtime : new IllegalStateException(thrown);
    }

    static IllegalStateException notInLab() {
        return new IllegalStateException(
                Thread.currentThread().getName() + " is not a thread of this lab; use spawn() to start one");
    }

    static IllegalStateException interruptedByOthers() {
        return new IllegalStateException(Thread.currentThread().getName() + " was interrupted by code outside the lab");
    }

    @Override
    public boolean isReal() {
        return true;
    }

    @Override
    public Clock clock() {
        return Clock.SYSTEM;
    }

    @Override
    public long elapsedNanos() {
        return System.nanoTime() - beganNanos;
    }

    @Override
    public void run(Runnable body) {
        synchronized (lock) {
            if (first != null) {
                throw new IllegalStateException("run() was called before; create a new lab");
            }
            first = Thread.currentThread();
        }
        LabEnded.guard(this, () -> {
            body.run();
            completed = true;
        });
        close();
        synchronized (lock) {
            clearOwnInterrupt();
            if (failure != null) {
                throw unchecked(failure);
            }
        }
        if (!completed) {
            throw new LabEnded();
        }
    }

    @Override
    public LabThread spawn(String name, Runnable body) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread thread = daemon(() -> runThread(body, ended), name);
        synchronized (lock) {
            if (closing) {
                throw new LabEnded();
            }
            threads.removeIf(old -> !old.isAlive());
            thread.start();
            threads.add(thread);
        }
        return () -> await(ended);
    }

    private void runThread(Runnable body, CompletableFuture<Boolean> ended) {
        Throwable thrown = LabEnded.guard(this, body);
        if (thrown == null) {
            ended.complete(true);
        } else {
            ended.completeExceptionally(thrown);
        }
    }

    private void requireRunning() {
        Thread me = Thread.currentThread();
        synchronized (lock) {
            if (me != first && !threads.contains(me)) {
                throw notInLab();
            }
            if (closing || (failure != null && me == first)) {
                throw new LabEnded();
            }
        }
    }

    /** Handles an interrupt. Unless the lab itself is closing, the lab fails. */
    private LabEnded interrupted() {
        synchronized (lock) {
            if (!closing && failure == null) {
                fail(interruptedByOthers());
            }
        }
        return new LabEnded();
    }

    @Override
    public void sleep(long millis) {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        requireRunning();
        for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
            if (Thread.interrupted()) {
                throw interrupted();
            }
        }
        requireRunning();
    }

    @Override
    public <T> T await(CompletableFuture<T> future) {
        if (!future.isDone()) {
            requireRunning();
            CountDownLatch done = new CountDownLatch(1);
            future.whenComplete((value, thrown) -> done.countDown());
            try {
                done.await();
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
        return valueOf(future);
    }

    @Override
    public Alarm after(long delayNanos, Runnable action) {
        Runnable task = () -> hop(action);
        ScheduledFuture<?> scheduled = timers.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public void hop(Runnable action) {
        LabEnded.guard(this, action);
    }

    @Override
    public void fail(Throwable cause) {
        synchronized (lock) {
            if (failure == null) {
                failure = cause;
                interruptFirst();
            }
        }
    }

    /** Requires the lock. */
    private void interruptFirst() {
        if (!closing && first != null && first != Thread.currentThread()) {
            interruptedFirst = true;
            first.interrupt();
        }
    }

    /** Called by the first thread, with the lock: an interrupt by the lab must not remain set after it. */
    private void clearOwnInterrupt() {
        if (interruptedFirst && Thread.interrupted()) {
            interruptedFirst = false;
        }
    }

    @Override
    public Consumption consumption(String name, Consumer<ApplyMsg> consumer) {
        RendezvousChannel channel = new RendezvousChannel();
        synchronized (lock) {
            channels.add(channel);
        }
        return new Consumption() {
            @Override
            public void begin() {
                spawn(name, () -> {
                    for (ApplyMsg next = channel.take(); next != null; next = channel.take()) {
                        consumer.accept(next);
                    }
                });
            }

            @Override
            public void put(ApplyMsg message) {
                channel.put(message);
            }

            @Override
            public void close() {
                channel.close();
                synchronized (lock) {
                    channels.remove(channel);
                }
            }
        };
    }

    @Override
    public RunningNode start(LocalNode<?> node) {
        synchronized (lock) {
            if (closing) {
                throw new LabEnded();
            }
            RunningNode running = new RealTimeNode(node, this, timers);
            nodes.add(running);
            return () -> {
                running.stop();
                synchronized (lock) {
                    nodes.remove(running);
                }
            };
        }
    }

    @Override
    public void close() {
        List<Thread> leftThreads;
        List<RendezvousChannel> leftChannels;
        List<RunningNode> leftNodes;
        synchronized (lock) {
            if (first == Thread.currentThread()) {
                clearOwnInterrupt();
            } else {
                interruptFirst();
            }
            closing = true;
            leftThreads = new ArrayList<>(threads);
            leftChannels = new ArrayList<>(channels);
            leftNodes = new ArrayList<>(nodes);
        }
        leftThreads.remove(Thread.currentThread());
        timers.shutdownNow();
        leftThreads.forEach(Thread::interrupt);
        // Close the channels first: a node that waits in one cannot stop.
        leftChannels.forEach(RendezvousChannel::close);
        leftNodes.forEach(RunningNode::stop);
        leftThreads.forEach(this::awaitEnd);
        awaitTimers();
    }

    private void awaitEnd(Thread thread) {
        try {
            thread.join(END_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (thread.isAlive()) {
            fail(new IllegalStateException("thread " + thread.getName() + " has not ended " + END_MILLIS
                    + " ms after the lab; threads may wait only through LabTime"));
        }
    }

    private void awaitTimers() {
        try {
            if (!timers.awaitTermination(END_MILLIS, TimeUnit.MILLISECONDS)) {
                fail(new IllegalStateException("an action of the lab's timer has not ended " + END_MILLIS
                        + " ms after the lab; actions must not block"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
