package io.jangada.objects.outcome;

import io.jangada.api.RaftNode;
import io.jangada.session.SessionClock;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/**
 * The threads and timers of a member, with a guard: a task that fails or is lost fails the node. Otherwise the leader
 * could stop running commands while its health is good. The errors of user code never reach this guard.
 */
public final class GuardedTasks implements SessionClock, Executor {
    private static final long RETRY_NANOS = 100_000_000;

    private final Surroundings plain;
    private final RaftNode<?> node;
    private final OutcomeMachine machine;

    private GuardedTasks(Surroundings plain, RaftNode<?> node, OutcomeMachine machine) {
        this.plain = plain;
        this.node = node;
        this.machine = machine;
    }

    /** Returns these surroundings with the guard. */
    public static Surroundings around(Surroundings plain, RaftNode<?> node, OutcomeMachine machine) {
        GuardedTasks guarded = new GuardedTasks(plain, node, machine);
        return new Surroundings(guarded, guarded, plain.random());
    }

    @Override
    public long epochMillis() {
        return plain.clock().epochMillis();
    }

    @Override
    public long nanoTime() {
        return plain.clock().nanoTime();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        try {
            plain.clock().after(delayNanos, () -> run(task));
        } catch (Error e) {
            machine.fail(e);
            throw e;
        }
    }

    @Override
    public void execute(Runnable task) {
        try {
            plain.threads().execute(() -> run(task));
        } catch (Error e) {
            machine.fail(e);
            throw e;
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (Error e) {
            machine.fail(e);
            while (!proposeEmptyEntry(e)) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Returns false if the heap is full. */
    private boolean proposeEmptyEntry(Error cause) {
        try {
            machine.failNow(node, cause);
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
