package io.jangada.coordination;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.client.Claim;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that one thread of all instances holds. It is reentrant, and fair: threads get it in the order in which their
 * requests reach the group.
 *
 * <pre>{@code
 * lock.lock();
 * try {
 *     store.write(data, lock.token()); // The store rejects a token that is lower than one it has seen.
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <ul>
 *   <li><strong>Loss</strong>: if the instance cannot renew its lease, the thread loses the lock. From then on,
 *       {@link #token}, {@link #unlock} and each method that locks throw a {@link LockLostException}, until the thread
 *       has called {@code unlock} once for each hold. After {@link #isHeldByCurrentThread} has returned false, the
 *       thread can also start a new acquisition without those calls.
 *   <li><strong>No group</strong>: while the group cannot be reached, the lock counts as taken.
 *   <li><strong>Errors</strong>: the methods that lock throw an {@link IllegalStateException} if the group has too many
 *       claims, or the {@link Coordination} is closed.
 * </ul>
 *
 * <p>Thread-safe. All objects with the same name from one {@code Coordination} are the same lock.
 */
public final class FencedLock implements Lock {
    record Holder(Thread thread, String resource) {}

    /** The acquisition of a thread, and the number of its calls without an unlock. */
    static final class Hold {
        private final Claim claim;
        private long count = 1;

        /** True if the thread has seen that it holds nothing, so it may have skipped its unlock. */
        private boolean lossSeen;

        private Hold(Claim claim) {
            this.claim = claim;
        }
    }

    private final Instance instance;
    private final String resource;

    FencedLock(Instance instance, String name) {
        this.instance = instance;
        this.resource = "lock/" + name;
    }

    @Override
    public void lock() {
        if (!reenter()) {
            hold(instance.acquireUninterruptibly(resource, true));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        tryLock(Instance.UNLIMITED, TimeUnit.NANOSECONDS);
    }

    /**
     * Acquires the lock if no thread holds it or waits for it. Returns false too if the group does not answer within
     * the request timeout.
     */
    @Override
    public boolean tryLock() {
        return reenter() || hold(instance.acquireUninterruptibly(resource, false));
    }

    /**
     * Acquires the lock within a time. The first answer of the group has at least a tenth of the request timeout. With
     * a time of 0 or less, makes one attempt as {@link #tryLock()} does.
     */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long nanos = requireNonNull(unit, "unit").toNanos(time);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return reenter() || hold(instance.acquire(resource, 1, 1, nanos));
    }

    private boolean reenter() {
        Hold hold = instance.holds.get(holder());
        if (hold == null || hold.lossSeen) {
            return false;
        }
        requireValid(hold.claim.isValid());
        hold.count++;
        return true;
    }

    private boolean hold(@Nullable Claim claim) {
        if (claim != null) {
            instance.holds.put(holder(), new Hold(claim));
        }
        return claim != null;
    }

    /**
     * Ends one hold. The last one releases the lock, and waits for the group at most for the request timeout. After
     * that, the release continues in the background.
     *
     * @throws LockLostException if the thread has lost the lock. The hold ends anyway
     * @throws IllegalMonitorStateException if the thread has not acquired the lock
     */
    @Override
    public void unlock() {
        Hold hold = requireHold();
        boolean valid = hold.claim.isValid();
        hold.count--;
        if (hold.count == 0) {
            instance.holds.remove(holder());
            instance.release(hold.claim);
        }
        requireValid(valid);
    }

    /**
     * Returns the fencing token of this thread's acquisition. It is positive, and greater than that of each earlier
     * acquisition. Reentrant calls keep it.
     *
     * @throws LockLostException if the thread has lost the lock
     * @throws IllegalMonitorStateException if the thread has not acquired the lock
     */
    public long token() {
        Claim claim = requireHold().claim;
        requireValid(claim.isValid());
        return claim.token().join();
    }

    /** Returns whether this thread has acquired the lock and has not lost it. Sends no request. */
    public boolean isHeldByCurrentThread() {
        Hold hold = instance.holds.get(holder());
        if (hold != null && !hold.claim.isValid()) {
            hold.lossSeen = true;
        }
        return hold != null && !hold.lossSeen;
    }

    /**
     * Runs an action on another thread if this thread loses its current acquisition, or has lost it. To stop blocking
     * work, pass {@code Thread.currentThread()::interrupt}.
     *
     * @throws IllegalMonitorStateException if the thread has not acquired the lock
     */
    public void onLost(Runnable action) {
        instance.onLost(requireHold().claim, action);
    }

    /** Throws an {@link UnsupportedOperationException}. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException(
                "A FencedLock has no conditions. To wait for another instance, listen to a SharedMap");
    }

    private Holder holder() {
        return new Holder(Thread.currentThread(), resource);
    }

    private Hold requireHold() {
        Hold hold = instance.holds.get(holder());
        if (hold == null) {
            throw new IllegalMonitorStateException("The thread "
                    + Thread.currentThread().getName() + " does not hold " + resource
                    + ". Call this method on the thread that has acquired the lock, before its last unlock");
        }
        return hold;
    }

    private void requireValid(boolean valid) {
        if (!valid) {
            throw new LockLostException("This thread has lost " + resource + ", because the lease of its instance has"
                    + " ended. Stop the work, and unlock each hold before you acquire the lock again");
        }
    }

    @Override
    public String toString() {
        return resource;
    }
}
