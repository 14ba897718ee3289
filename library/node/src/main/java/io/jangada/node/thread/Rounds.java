package io.jangada.node.thread;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.internal.GroupScope;
import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A worker that owns the workers of one or many groups, and runs them in rounds. A round runs one step of each member
 * that has work or is due, and then hands over its {@link Outbox}. All members share one timer.
 *
 * <p>Thread-safe, so another thread can continue the rounds while a step blocks.
 */
public class Rounds extends SignalledWorker {
    /** Chooses where a member runs its next step. */
    public interface Placement {
        Placement IN_ROUNDS = recentNanos -> null;

        /** Returns null for the thread of the rounds. The argument is the duration of the recent steps. */
        @Nullable
        Executor executorFor(long recentNanos);
    }

    /** A state machine with longer steps leaves the rounds: a hand-over to another thread then costs it little. */
    static final long SHORT_STEP_NANOS = 100_000;

    /** A state machine with such steps shares the threads of the listeners, so that it does not delay quick ones. */
    static final long SLOW_STEP_NANOS = 10_000_000;

    private static final int IDLE = 0;
    private static final int READY = 1;
    private static final int RUNNING = 2;

    /** A signal has arrived during the step. */
    private static final int RUNNING_AND_READY = 3;

    protected final Outbox outbox = new Outbox();

    private final Clock clock;
    private final Queue<Member> ready = new ConcurrentLinkedQueue<>();
    private final AtomicLong added = new AtomicLong();
    private final NavigableSet<Member> alarms = new TreeSet<>((one, other) ->
            Long.signum(one.alarmNanos != other.alarmNanos ? one.alarmNanos - other.alarmNanos : one.id - other.id));
    private volatile @Nullable Member only;
    private final AtomicLong steps = new AtomicLong();

    /** The steps at the previous {@link #isStuck}, or -1 if no work waited then. */
    private long checkedSteps = -1;

    public Rounds(String role, Clock clock) {
        super(role);

        this.clock = clock;
    }

    /** Adds a worker, which runs after {@link Member#start}. The group is null unless the node runs on a host. */
    public Member add(Worker worker, @Nullable GroupId group, Clock ofWorker, Placement placement) {
        Member member = new Member(worker, group, ofWorker, placement);
        only = member.id == 1 ? member : null;
        return member;
    }

    /** Stops the only member, and returns its worker, so that other rounds can add it. */
    public Worker release() {
        Member member = requireNonNull(only);
        member.stop();
        return member.worker;
    }

    @Override
    public long runOnce(long nowNanos) {
        wakeDue(nowNanos);
        // Members that become ready during the round wait for the next one, so a busy group cannot delay the hand-over.
        int size = ready.size();
        if (size > 0) {
            runSteps(size, nowNanos);
        }
        if (!outbox.isEmpty()) {
            outbox.handOver();
        }
        return ready.isEmpty() ? nextAlarmNanos() : nowNanos;
    }

    /** Runs the steps of at most this many members of {@link #nextReady}. */
    protected void runSteps(int size, long nowNanos) {
        int left = size;
        for (Member member = nextReady(); member != null; member = --left > 0 ? nextReady() : null) {
            member.step(nowNanos);
        }
    }

    protected final @Nullable Member nextReady() {
        steps.setRelease(steps.getPlain() + 1);
        return ready.poll();
    }

    /** Returns the time at which an alarm for this time is due. */
    protected long dueNanos(long alarmNanos) {
        return alarmNanos;
    }

    private synchronized long nextAlarmNanos() {
        return alarms.isEmpty() ? Long.MAX_VALUE : dueNanos(alarms.first().alarmNanos);
    }

    private synchronized boolean isAlarmDue(long nowNanos) {
        return !alarms.isEmpty() && nowNanos - nextAlarmNanos() >= 0;
    }

    private synchronized void wakeDue(long nowNanos) {
        while (isAlarmDue(nowNanos)) {
            Member member = alarms.first();
            setAlarm(member, Long.MAX_VALUE);
            member.enqueue();
        }
    }

    private synchronized void setAlarm(Member member, long atNanos) {
        if (member.alarmNanos != Long.MAX_VALUE) {
            alarms.remove(member);
        }
        member.alarmNanos = member.stopping ? Long.MAX_VALUE : atNanos;
        if (member.alarmNanos != Long.MAX_VALUE) {
            alarms.add(member);
        }
    }

    /** Returns whether work has waited since the previous call, and no step has begun. Only for one thread. */
    boolean isStuck() {
        long previous = checkedSteps;
        checkedSteps = ready.isEmpty() && outbox.isEmpty() && !isAlarmDue(clock.nanoTime()) ? -1 : steps.get();
        return previous >= 0 && previous == checkedSteps;
    }

    /** Places the waiting members as if their steps were slow, because they may block for the same reason. */
    void disperse() {
        for (int left = ready.size(); left > 0; left--) {
            Member member = ready.poll();
            if (member != null) {
                member.recentNanos = SLOW_STEP_NANOS;
                member.dispatch();
            }
        }
    }

    /** One worker in the rounds. Its steps never overlap, and a signal during a step causes another step. */
    public final class Member implements WorkerRunner, Runnable {
        private final long id = added.incrementAndGet();
        private final Worker worker;
        private final @Nullable GroupId group;
        private final Clock ownClock;
        private final Placement placement;
        private final AtomicInteger state = new AtomicInteger();
        private volatile long alarmNanos = Long.MAX_VALUE;
        private volatile boolean stopping;
        private @Nullable Thread latestThread;

        /** The duration of the latest step, or half of the previous value if that is more. The first may be slow. */
        private long recentNanos = SHORT_STEP_NANOS;

        private Member(Worker worker, @Nullable GroupId group, Clock ownClock, Placement placement) {
            this.worker = worker;
            this.group = group;
            this.ownClock = ownClock;
            this.placement = placement;
        }

        public Worker worker() {
            return worker;
        }

        Rounds owner() {
            return Rounds.this;
        }

        @Override
        public void start() {
            if (worker instanceof Outbox.User user) {
                user.handOverTo(outbox);
            }
            worker.onWork(this);
            run();
        }

        /** Signals that the worker has work. */
        @Override
        public void run() {
            if (enqueue()) {
                wake();
            }
        }

        /** Makes another step follow. Returns whether the caller must request a round for it. */
        boolean enqueue() {
            int seen = state.get();
            while (!stopping && (seen == IDLE || seen == RUNNING)) {
                if (state.compareAndSet(seen, seen == IDLE ? READY : RUNNING_AND_READY)) {
                    return seen == IDLE && dispatch();
                }
                seen = state.get();
            }
            return false;
        }

        private boolean dispatch() {
            Executor executor = placement.executorFor(recentNanos);
            if (executor == null) {
                return ready.add(this);
            }
            executor.execute(this::stepAlone);
            return false;
        }

        private void stepAlone() {
            step(clock.nanoTime());
            if (worker instanceof Outbox.User) {
                outbox.handOver();
            }
        }

        private void step(long roundNanos) {
            if (!enter()) {
                return;
            }
            boolean measures = placement != Placement.IN_ROUNDS;
            long nowNanos = measures || !ownClock.equals(clock) ? ownClock.nanoTime() : roundNanos;
            long deadlineNanos = Long.MAX_VALUE;
            GroupScope scope = GroupScope.enter(group);
            try {
                deadlineNanos = worker.runOnce(nowNanos);
            } finally {
                scope.close();
                if (measures) {
                    recentNanos = Math.max(ownClock.nanoTime() - nowNanos, recentNanos / 2);
                    // User code may have interrupted this thread. That must not affect a custom store or other code.
                    boolean unused = Thread.interrupted();
                }
                boolean converts = deadlineNanos != Long.MAX_VALUE && !ownClock.equals(clock);
                leave(converts ? deadlineNanos - ownClock.nanoTime() + clock.nanoTime() : deadlineNanos);
            }
        }

        /** Begins a step. Returns false if the member is stopped. */
        public boolean enter() {
            // The thread rarely changes, and each write to this old object costs the garbage collector time.
            if (!Thread.currentThread().equals(latestThread)) {
                latestThread = Thread.currentThread();
            }
            state.set(RUNNING);
            if (stopping) {
                state.set(IDLE);
                return false;
            }
            return true;
        }

        /** Ends a step. Keeps an earlier alarm: an unnecessary step costs less than a new alarm after each step. */
        public void leave(long deadlineNanos) {
            long plannedNanos = alarmNanos;
            if (deadlineNanos != Long.MAX_VALUE
                    && (plannedNanos == Long.MAX_VALUE || deadlineNanos - plannedNanos < 0)) {
                setAlarm(this, deadlineNanos);
                if (placement != Placement.IN_ROUNDS) {
                    // The thread of the rounds may already sleep until a later alarm.
                    wake();
                }
            }
            if (state.getAndSet(IDLE) == RUNNING_AND_READY) {
                run();
            }
        }

        @Override
        public void stop() {
            stopping = true;
            setAlarm(this, Long.MAX_VALUE);
        }

        @Override
        public @Nullable Thread thread() {
            return state.get() >= RUNNING ? latestThread : null;
        }
    }
}
