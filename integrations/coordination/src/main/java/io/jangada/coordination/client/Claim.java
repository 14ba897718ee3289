package io.jangada.coordination.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One attempt to get permits of a resource, from its request to its end. The public methods are thread-safe. */
public final class Claim {
    final String resource;
    final int capacity;
    final int permits;
    final boolean waits;
    final String thread;
    final CompletableFuture<Long> token = new CompletableFuture<>();
    final CompletableFuture<Void> delayed = new CompletableFuture<>();
    final CompletableFuture<Void> lost = new CompletableFuture<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The lease in which the claim was sent; null while there is none. */
    volatile @Nullable OwnerLease lease;

    volatile boolean released;

    /** The command in progress. A claim has at most one, so a release never passes its acquisition. */
    GroupCalls.@Nullable Pending command;

    long id;

    /** The thread that has made the claim; null in a simulation. */
    @Nullable
    Thread maker;

    private boolean transferable;

    /** @param waits false if the claim ends at once when the permits are not free */
    public Claim(String resource, int capacity, int permits, boolean waits, String thread) {
        this.resource = resource;
        this.capacity = capacity;
        this.permits = permits;
        this.waits = waits;
        this.thread = thread;
    }

    /** Returns the future of the token, which is 0 if the claim ends without its permits. */
    public CompletableFuture<Long> token() {
        return token;
    }

    /** Returns a future that completes if the lease ends while the claim holds. */
    public CompletableFuture<Void> lost() {
        return lost;
    }

    /** Returns a future that completes when the token does, or when the claim has to wait for others or a lease. */
    public CompletableFuture<?> firstAnswer() {
        return CompletableFuture.anyOf(token, delayed);
    }

    /** Records the thread of this claim, and whether another thread can release it. */
    public void madeBy(Thread caller, boolean passesOn) {
        maker = caller;
        transferable = passesOn;
    }

    /** Returns whether work can be in progress under this claim while a thread closes the instance. */
    boolean isInUse(Thread closing) {
        return isGranted()
                && !released
                && (transferable || maker == null || (maker.isAlive() && !maker.equals(closing)));
    }

    boolean isGranted() {
        return token.isDone() && !token.isCompletedExceptionally() && token.join() != 0;
    }

    /** Returns the time until the claim is lost without a renewal; 0 if it does not hold. Allocates no memory. */
    public long restNanos() {
        OwnerLease held = lease;
        return isValid() && held != null ? held.restNanos() : 0;
    }

    /** Returns whether the claim holds its permits at this moment. */
    public boolean isValid() {
        // A granted claim never gets another lease, so the grant is read first.
        if (!isGranted()) {
            return false;
        }
        OwnerLease held = lease;
        return !released && held != null && held.isValid();
    }
}
