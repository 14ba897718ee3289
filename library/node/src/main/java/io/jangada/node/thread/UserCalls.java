package io.jangada.node.thread;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.StateMachine;
import java.io.Serial;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Tracks the calls that one worker makes into user code: the state machine, queries, and callbacks of futures.
 *
 * <p>Such a call may block. Until it returns, another thread can borrow the state of the worker to end overdue
 * requests. This costs one atomic operation for each call.
 */
public final class UserCalls {
    /** The name of the call that replaces the whole state, which is expected to take long. */
    public static final String RESTORE = "StateMachine.restore";

    /** The name of the call that reads a state that is not frozen, for a digest or into the snapshot store. */
    public static final String LIVE_STATE = "the read of a StateSnapshot that is not frozen";

    private static final int OUTSIDE = 0;
    private static final int INSIDE = 1;
    private static final int BORROWED = 2;

    /**
     * A call that has not returned.
     *
     * @param number distinguishes this call from all other calls of the same worker
     * @param what what is called, for log lines
     */
    public record Call(long number, String what, Thread thread) {}

    /** Ends the current step of an abandoned worker. */
    public static final class AbandonedException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;
    }

    private final AtomicInteger state = new AtomicInteger(OUTSIDE);
    // The worker writes these fields before it sets the state, which publishes them.
    private long number;
    private String what = "";
    private @Nullable Thread thread;

    private boolean clearsInterrupts;
    private @Nullable Throwable failure;
    private String failedCall = "";
    private volatile boolean abandoned;

    /**
     * Makes {@link #end} clear the interrupt of the thread. User code may have set it, and that must not affect the
     * next call of a state machine or a custom store. Call this before the worker runs, and only if the node owns its
     * threads.
     */
    public void clearInterrupts() {
        clearsInterrupts = true;
    }

    /** Enters a call. The worker must not hold a lock that a borrowing thread needs. */
    public void begin(String call) {
        what = call;
        number++;
        thread = Thread.currentThread();
        state.setRelease(INSIDE);
    }

    /**
     * Leaves the call. Waits while another thread borrows the state of the worker.
     *
     * @throws AbandonedException after {@link #abandon}
     */
    public void end() {
        if (clearsInterrupts) {
            boolean _ = Thread.interrupted();
        }
        while (!state.compareAndSet(INSIDE, OUTSIDE)) {
            synchronized (this) {
                // The borrowing thread holds this monitor.
            }
        }
        if (abandoned) {
            throw new AbandonedException();
        }
    }

    /** Makes the worker end its step when the current call returns, because the closed node no longer waits for it. */
    public void abandon() {
        abandoned = true;
    }

    /** Records that the current call has thrown an exception. */
    public void failed(Throwable why) {
        failure = why;
        failedCall = what;
    }

    /** Returns the name of the call that has thrown this exception, or null if it is not the latest one. */
    public @Nullable String lastFailed(Throwable why) {
        return why.equals(failure) ? failedCall : null;
    }

    /** Returns whether the worker is in a call. Thread-safe. */
    public boolean isInCall() {
        return state.getAcquire() != OUTSIDE;
    }

    /** Returns whether this thread is in a call of the worker. */
    public boolean isIn(Thread other) {
        return state.getAcquire() != OUTSIDE && other.equals(thread);
    }

    /**
     * Runs an action that uses the state of the worker, while the worker stays in its call. The action must be short
     * and must not run user code.
     *
     * @return false if the worker is not in a call; the action has not run then
     */
    public synchronized boolean borrow(Consumer<Call> action) {
        if (!state.compareAndSet(INSIDE, BORROWED)) {
            return false;
        }
        try {
            Thread caller = thread;
            if (caller != null) {
                action.accept(new Call(number, what, caller));
            }
        } finally {
            state.set(INSIDE);
        }
        return true;
    }

    /** Returns {@link StateMachine#freesSpace} as a test that never throws. Only its first failure is logged. */
    public static Predicate<byte[]> freesSpace(StateMachine<?> stateMachine) {
        AtomicBoolean logged = new AtomicBoolean();
        return command -> {
            try {
                return stateMachine.freesSpace(command);
            } catch (Throwable e) {
                if (!logged.getAndSet(true)) {
                    LoggerFactory.getLogger(UserCalls.class)
                            .warn(inGroup("freesSpace failed, which counts as false"), e);
                }
                return false;
            }
        };
    }
}
