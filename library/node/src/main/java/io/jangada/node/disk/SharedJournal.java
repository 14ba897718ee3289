package io.jangada.node.disk;

import io.jangada.node.Worker;
import io.jangada.node.thread.Monitors;
import io.jangada.node.thread.WorkerRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Journal}s of the groups that {@linkplain io.jangada.api.spi.Storage#sharesSync share a log}. Each
 * step lets all waiting journals write before the first one syncs, so one sync serves all of them.
 */
public final class SharedJournal implements Worker {
    /** Deadlines are rounded up to a multiple of this, so that the checkpoints of many groups share a sync. */
    private static final long GRID_NANOS = Checkpoints.DELAY_NANOS / 2;

    /**
     * The longest further delay of a checkpoint while other groups write. Their syncs prove the records of all groups
     * durable, so the checkpoint adds only the commit index.
     */
    private static final long BUSY_DELAY_NANOS = 400_000_000;

    private record Alarm(long atNanos, Member member) {}

    private final Queue<Member> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Alarm> alarms = new PriorityQueue<>((one, other) -> Long.signum(one.atNanos - other.atNanos));
    private final List<Member> step = new ArrayList<>();
    private volatile Runnable signal = () -> {};
    private volatile LongUnaryOperator reclaim = nowNanos -> Long.MAX_VALUE;

    private volatile Executor exclusively = Runnable::run;
    /** The time at which the log counts as idle, unless another batch is written. */
    private OptionalLong idleAtNanos = OptionalLong.empty();

    /** Sets the work that ends each step. It gets the time, and returns a deadline as {@link #runOnce} does. */
    public void reclaimWith(LongUnaryOperator work) {
        reclaim = work;
        requestStep();
    }

    /** Sets the executor for the writes and syncs of each step. It must run them on the calling thread. */
    public void writeWith(Executor executor) {
        exclusively = executor;
    }

    /** Makes the worker run a step. Thread-safe. */
    public void requestStep() {
        signal.run();
    }

    WorkerRunner runnerFor(Journal journal) {
        return new Member(journal);
    }

    @Override
    public long runOnce(long nowNanos) {
        while (!alarms.isEmpty() && nowNanos - dueNanos(alarms.element()) >= 0) {
            Alarm alarm = alarms.remove();
            if (alarm.member().alarmNanos == alarm.atNanos()) {
                alarm.member().alarmNanos = Long.MAX_VALUE;
                alarm.member().enqueue();
            }
        }
        if (!waiting.isEmpty()) {
            exclusively.execute(() -> runWaiting(nowNanos));
        }
        long alarmNanos = alarms.isEmpty() ? Long.MAX_VALUE : dueNanos(alarms.element());
        return Math.min(alarmNanos, reclaim.applyAsLong(nowNanos));
    }

    private void runWaiting(long nowNanos) {
        // A member cannot queue itself again before it is entered, so this loop ends.
        for (Member member = waiting.poll(); member != null; member = waiting.poll()) {
            step.add(member);
        }
        step.removeIf(member -> !member.enter());
        for (Member member : step) {
            member.journal.writeQueued(nowNanos);
            if (member.journal.hasWritten()) {
                idleAtNanos = OptionalLong.of(nowNanos + Checkpoints.DELAY_NANOS);
            }
        }
        for (Member member : step) {
            setAlarm(member, member.journal.syncWritten(nowNanos));
            member.leave();
        }
        step.clear();
    }

    private long dueNanos(Alarm alarm) {
        long untilIdleNanos = idleAtNanos.orElse(alarm.atNanos()) - alarm.atNanos();
        return alarm.atNanos() + Math.max(0, Math.min(untilIdleNanos, BUSY_DELAY_NANOS));
    }

    /** Keeps an earlier alarm: an unnecessary step costs less than a new alarm after each step. */
    private void setAlarm(Member member, long deadlineNanos) {
        if (deadlineNanos == Long.MAX_VALUE) {
            return;
        }
        long atNanos = deadlineNanos + Math.floorMod(-deadlineNanos, GRID_NANOS);
        if (member.alarmNanos == Long.MAX_VALUE || atNanos - member.alarmNanos < 0) {
            member.alarmNanos = atNanos;
            alarms.add(new Alarm(atNanos, member));
        }
    }

    @Override
    public String roleName() {
        return "journal";
    }

    @Override
    public void onWork(Runnable callback) {
        signal = callback;
    }

    /** The journal of one group. */
    private final class Member implements WorkerRunner {
        private final Journal journal;
        private final AtomicBoolean queued = new AtomicBoolean();
        /** Only for the thread of the steps. */
        private long alarmNanos = Long.MAX_VALUE;

        private boolean stopping;
        private @Nullable Thread running;

        Member(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void start() {
            journal.onWork(this::wake);
            wake();
        }

        private void wake() {
            if (enqueue()) {
                signal.run();
            }
        }

        /** Returns false if the journal already waits for a step. */
        private boolean enqueue() {
            return queued.compareAndSet(false, true) && waiting.add(this);
        }

        /** Starts a step. Returns false if the journal is stopped. */
        private synchronized boolean enter() {
            queued.set(false);
            running = stopping ? null : Thread.currentThread();
            return !stopping;
        }

        private synchronized void leave() {
            running = null;
            if (stopping) {
                notifyAll();
            }
        }

        @Override
        public synchronized boolean isCurrent() {
            return running == Thread.currentThread();
        }

        @Override
        public synchronized void stop() {
            stopping = true;
        }

        @Override
        public synchronized boolean awaitEnd(long nanos) {
            return Monitors.await(this, () -> running == null, nanos);
        }

        @Override
        public synchronized @Nullable Thread thread() {
            return running;
        }
    }
}
