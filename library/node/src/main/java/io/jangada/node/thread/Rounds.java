package io.jangada.node.thread;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.internal.GroupScope;
import io.jangada.api.spi.Clock;
import io.jangada.node.Worker;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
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

    /** The pause between two searches for due members, for each member with a deadline. It limits their cost. */
    private static final long SEARCH_PAUSE_NANOS = 2_000;

    private static final int IDLE = 0;
    private static final int READY = 1;
    private static final int RUNNING = 2;

    /** A signal has arrived during the step. */
    private static final int RUNNING_AND_READY = 3;

    protected final Outbox outbox = new Outbox();

    private final Clock clock;
    private final Mailbox<Member> ready = new Mailbox<>();

    /**
     * The ends of a linked list that includes all members with a deadline. Most steps postpone a deadline, so keeping
     * them sorted would not pay. The members are the links, so a change needs neither a search nor memory.
     */
    private @Nullable Member firstTimed;

    private @Nullable Member lastTimed;
    /** No member is due before this time. */
    private long alarmNanos = Long.MAX_VALUE;

    private long searchPauseEndNanos = Long.MIN_VALUE;
    private volatile @Nullable Member latest;
    private long steps;

    /** The steps at the previous {@link #isStuck}, or -1 if no work waited then. */
    private long checkedSteps = -1;

    public Rounds(String role, Clock clock) {
        super(role);

        this.clock = clock;
    }

    /** Adds a worker, which runs after {@link Member#start}. The group is null unless the node runs on a host. */
    public Member add(Worker worker, @Nullable GroupId group, Clock ofWorker, Placement placement) {
        Member member = new Member(worker, group, ofWorker, placement);
        latest = member;
        return member;
    }

    /** Stops the only member, and returns its worker, so that other rounds can add it. */
    public Worker release() {
        Member member = requireNonNull(latest);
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
        try (GroupScope scope = GroupScope.enter(null)) {
            for (Member member = nextReady(); member != null; member = --left > 0 ? nextReady() : null) {
                try {
                    scope.switchTo(member.group);
                    member.step(nowNanos);
                } catch (Throwable e) {
                    member.postpone();
                    throw e;
                }
            }
        }
    }

    protected final synchronized @Nullable Member nextReady() {
        steps++;
        return ready.poll();
    }

    private synchronized long nextAlarmNanos() {
        return Math.max(alarmNanos, searchPauseEndNanos);
    }

    private synchronized void wakeDue(long nowNanos) {
        if (nowNanos < nextAlarmNanos()) {
            return;
        }
        alarmNanos = Long.MAX_VALUE;
        int waiting = 0;
        Member member = firstTimed;
        while (member != null) {
            Member next = member.nextTimed;
            waiting += member.waitsAt(nowNanos) ? 1 : 0;
            member = next;
        }
        searchPauseEndNanos = nowNanos + waiting * SEARCH_PAUSE_NANOS;
    }

    private void list(Member member) {
        member.listed = true;
        member.previousTimed = lastTimed;
        if (lastTimed == null) {
            firstTimed = member;
        } else {
            lastTimed.nextTimed = member;
        }
        lastTimed = member;
    }

    private void unlist(Member member) {
        Member previous = member.previousTimed;
        Member next = member.nextTimed;
        if (previous == null) {
            firstTimed = next;
        } else {
            previous.nextTimed = next;
        }
        if (next == null) {
            lastTimed = previous;
        } else {
            next.previousTimed = previous;
        }
        member.listed = false;
        member.previousTimed = null;
        member.nextTimed = null;
    }

    /** Drops the references to a stopped member. The next search can be hours away. */
    private synchronized void remove(Member member) {
        if (member.listed) {
            unlist(member);
        }
        if (member.equals(latest)) {
            latest = null;
        }
    }

    /** Returns whether the alarm is earlier than before. */
    private synchronized boolean setDeadline(Member member, long atNanos) {
        if (member.stopping) {
            return false;
        }
        member.deadlineNanos = atNanos;
        if (atNanos != Long.MAX_VALUE && !member.listed) {
            list(member);
        }
        boolean earlier = atNanos < alarmNanos;
        alarmNanos = earlier ? atNanos : alarmNanos;
        return earlier;
    }

    /** Returns whether work has waited since the previous call, and no step has begun. */
    synchronized boolean isStuck() {
        long previous = checkedSteps;
        checkedSteps = ready.isEmpty() && outbox.isEmpty() && clock.nanoTime() < nextAlarmNanos() ? -1 : steps;
        return previous >= 0 && previous == checkedSteps;
    }

    /** Places the waiting members as if their steps were slow, because they may block for the same reason. */
    void disperse() {
        for (int left = ready.size(); left > 0; left--) {
            Member member = nextReady();
            if (member != null) {
                member.recentNanos = SLOW_STEP_NANOS;
                member.dispatch();
            }
        }
    }

    /** One worker in the rounds. Its steps never overlap, and a signal during a step causes another step. */
    public final class Member implements WorkerRunner, Runnable {

        private final Worker worker;
        private final @Nullable GroupId group;
        private final Clock ownClock;
        private final Placement placement;
        private final AtomicInteger state = new AtomicInteger();
        private long deadlineNanos = Long.MAX_VALUE;
        private boolean listed;
        private @Nullable Member previousTimed;
        private @Nullable Member nextTimed;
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

        /** Queues this member if it is due. Returns whether it still has a deadline. */
        private boolean waitsAt(long nowNanos) {
            if (deadlineNanos != Long.MAX_VALUE && deadlineNanos > nowNanos) {
                alarmNanos = Math.min(alarmNanos, deadlineNanos);
                return true;
            }
            unlist(this);
            if (deadlineNanos != Long.MAX_VALUE) {
                enqueue();
            }
            return false;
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
            try {
                if (executor == null) {
                    ready.add(this);
                    return true;
                }
                executor.execute(this::stepAlone);
            } catch (OutOfMemoryError e) {
                postpone();
            }
            return false;
        }

        /** Replaces a step that could not begin by a deadline. Needs no memory. */
        private void postpone() {
            if (state.compareAndSet(READY, IDLE)) {
                setDeadline(this, clock.nanoTime() + RETRY_NANOS);
            }
            wake();
        }

        private void stepAlone() {
            try {
                GroupScope.run(group, () -> step(clock.nanoTime()));
                if (worker instanceof Outbox.User) {
                    outbox.handOver();
                }
            } catch (Throwable e) {
                postpone();
                throw e;
            }
        }

        private void step(long roundNanos) {
            if (!enter()) {
                return;
            }
            boolean measures = placement != Placement.IN_ROUNDS;
            long nowNanos = measures || !ownClock.equals(clock) ? ownClock.nanoTime() : roundNanos;
            long nextNanos = nowNanos + RETRY_NANOS;
            try {
                nextNanos = worker.runOnce(nowNanos);
            } finally {
                if (measures) {
                    recentNanos = Math.max(ownClock.nanoTime() - nowNanos, recentNanos / 2);
                    // User code may have interrupted this thread. That must not affect a custom store or other code.
                    boolean _ = Thread.interrupted();
                }
                if (nextNanos <= nowNanos) {
                    enqueue();
                    nextNanos = Long.MAX_VALUE;
                }
                boolean converts = nextNanos != Long.MAX_VALUE && !ownClock.equals(clock);
                leave(converts ? nextNanos - ownClock.nanoTime() + clock.nanoTime() : nextNanos);
            }
        }

        /** Begins a step. Returns false if the member is stopped, or if this step was postponed. */
        public boolean enter() {
            // The thread rarely changes, and each write to this old object costs the garbage collector time.
            if (!Thread.currentThread().equals(latestThread) && state.get() == READY) {
                latestThread = Thread.currentThread();
            }
            if (!state.compareAndSet(READY, RUNNING)) {
                return false;
            }
            if (stopping) {
                state.set(IDLE);
                return false;
            }
            return true;
        }

        /** Ends a step, and sets the time of the next one. */
        public void leave(long nextNanos) {
            if (setDeadline(this, nextNanos) && placement != Placement.IN_ROUNDS) {
                // The thread of the rounds may already sleep until a later alarm.
                wake();
            }
            if (state.getAndSet(IDLE) == RUNNING_AND_READY) {
                run();
            }
        }

        /** Ends the step, unless the calling thread has already ended it. */
        public void leaveIfCurrent() {
            if (isCurrent()) {
                leave(Long.MAX_VALUE);
            }
        }

        @Override
        public void stop() {
            stopping = true;
            remove(this);
        }

        @Override
        public @Nullable Thread thread() {
            return state.get() >= RUNNING ? latestThread : null;
        }
    }
}
