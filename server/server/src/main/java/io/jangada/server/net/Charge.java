package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Holdings;
import io.jangada.server.net.ClientBudget.Use;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The memory of one call in the {@link ClientBudget}. A closed charge holds nothing and gets nothing. Thread-safe. */
public final class Charge implements AutoCloseable {
    private static final long TICKS_PER_SECOND = 1_000 / ClientBudget.TICK_MILLIS;

    private final Account account;
    private final ClientBudget budget;
    private final Consumer<Limit> revoke;
    private final Holdings holdings = new Holdings();
    private volatile boolean receiving;
    private long unsentBytes;
    /** The bytes that the client has sent or read since the age was reset. */
    private long movedBytes;

    private final AtomicLong secondsLeft = new AtomicLong();

    /** The time that each progress of the client sets again; 0 if the limit is fixed. */
    private volatile long stallSeconds;

    private volatile Limit timeLimit = Limit.REQUEST_TIME;
    private int age;
    private boolean revoked;
    private volatile boolean closed;

    Charge(Account account, Consumer<Limit> revoke) {
        this.account = account;
        this.budget = account.budget;
        this.revoke = revoke;
    }

    /** Adds bytes that are in memory already, or releases them if the number is negative. */
    public void add(Use use, long bytes) {
        if (bytes == 0) {
            return;
        }
        synchronized (budget) {
            if (!closed) {
                holdings.add(use, bytes);
                budget.add(account, use, bytes);
            }
        }
    }

    /** Adds bytes if they fit, and returns whether they did. */
    public boolean tryAdd(Use use, long bytes) {
        synchronized (budget) {
            boolean fits = !closed && budget.fits(account, use, bytes);
            add(use, fits ? bytes : 0);
            return fits;
        }
    }

    /**
     * Adds bytes for work as soon as they fit, and then runs the action on the event loop of the connection. If the
     * wait takes too long, the call is revoked instead.
     */
    public void await(long bytes, Runnable then) {
        synchronized (budget) {
            if (!closed) {
                account.waits.merge(this, new Account.Wait(bytes, then), Account.Wait::and);
                budget.waits(account);
            }
        }
    }

    /** Like {@link #await}, but runs the action at once on this thread if the bytes fit. */
    public void withWork(long bytes, Runnable then) {
        if (tryAdd(Use.WORK, bytes)) {
            then.run();
        } else {
            await(bytes, then);
        }
    }

    /** Like {@link #withWork}, but a few such calls never wait. Only for small responses to operators. */
    void withSpareWork(long bytes, Runnable then) {
        boolean fits;
        synchronized (budget) {
            fits = budget.fits(account, Use.WORK, bytes) || budget.isSpare(this);
            add(Use.WORK, fits ? bytes : 0);
        }
        if (fits) {
            then.run();
        } else {
            await(bytes, then);
        }
    }

    /** Releases all bytes of a use, and returns their number. */
    public long release(Use use) {
        return set(use, 0);
    }

    /** Replaces the bytes of a use without a check, and returns their previous number. */
    long set(Use use, long bytes) {
        synchronized (budget) {
            long before = closed ? 0 : holdings.of(use);
            add(use, bytes - before);
            return before;
        }
    }

    /** Sets whether the call waits for the rest of a request. */
    public void setReceiving(boolean value) {
        receiving = value;
    }

    /** Adds bytes of a response that the client has to read. Pass them to {@link #sent} later. */
    public void sending(long bytes) {
        synchronized (budget) {
            unsentBytes += bytes;
            add(Use.WORK, bytes);
        }
    }

    public void sent(long bytes) {
        synchronized (budget) {
            moved(bytes);
            unsentBytes -= bytes;
            add(Use.WORK, -bytes);
        }
    }

    /** Records that the client has sent or read bytes. Progress is an eighth of all, so a trickle keeps no memory. */
    public void moved(long bytes) {
        if (stallSeconds > 0) {
            secondsLeft.set(stallSeconds);
        }
        synchronized (budget) {
            movedBytes += bytes;
            if (movedBytes >= (holdings.of(Use.REQUESTS) + unsentBytes) / 8) {
                movedBytes = 0;
                age = 0;
            }
        }
    }

    /** Gives the next wait for memory its full time. */
    public void resetAge() {
        synchronized (budget) {
            age = 0;
        }
    }

    boolean isClosed() {
        return closed;
    }

    boolean isSending() {
        return unsentBytes > 0;
    }

    long receivedBytes() {
        return receiving ? holdings.of(Use.REQUESTS) : 0;
    }

    /**
     * Lets one tick pass in which calls wait for memory.
     *
     * @param paused whether the server does not read the connection, so that the client cannot make progress
     * @param busy whether the client sends as fast as a busy server reads
     */
    void age(boolean paused, boolean busy) {
        boolean needsClient = receiving || unsentBytes > 0;
        boolean stalled = !paused && (unsentBytes > 0 || (receiving && !busy));
        age = stalled
                ? age + Limit.MEMORY_WAIT.value() / Limit.STALLED_CLIENT.value()
                : needsClient || account.waits.containsKey(this) ? age + 1 : 0;
        if (age > Limit.MEMORY_WAIT.value() * TICKS_PER_SECOND) {
            revoke(stalled ? Limit.STALLED_CLIENT : Limit.MEMORY_WAIT);
        }
    }

    void revoke(Limit limit) {
        if (!revoked) {
            revoked = true;
            account.execute(() -> {
                if (!closed) {
                    refused(limit);
                    revoke.accept(limit);
                }
            });
        }
    }

    /** Logs and counts that a limit refuses this call. */
    public void refused(Limit limit) {
        account.refused(limit);
    }

    /** Returns the most memory that one call can get, if few others hold any. */
    public long maxBytes() {
        return budget.limitBytes() / 8 * 7;
    }

    /** Moves the memory for work to a new charge, for work that continues after the end of this call. */
    public Charge detachWork() {
        synchronized (budget) {
            Charge work = account.charge(limit -> {});
            work.add(Use.WORK, closed ? 0 : holdings.of(Use.WORK));
            release(Use.WORK);
            return work;
        }
    }

    /** Charges bytes for work until it is done, even if this call ends before. */
    public void addUntil(CompletionStage<?> done, long bytes) {
        addToAccount(bytes);
        done.whenComplete((result, failure) -> addToAccount(-bytes));
    }

    /** Charges the current memory of this call, which is about to end, until the work that refers to it is done. */
    public void keepUntil(CompletionStage<?> done) {
        synchronized (budget) {
            addUntil(done, closed ? 0 : holdings.sum() - unsentBytes);
        }
    }

    /** Charges the current memory for work once more, until the work is done. The caller releases its own part. */
    public void keepWorkUntil(CompletionStage<?> done) {
        synchronized (budget) {
            addUntil(done, closed ? 0 : holdings.of(Use.WORK) - unsentBytes);
        }
    }

    private void addToAccount(long bytes) {
        synchronized (budget) {
            budget.add(account, Use.WORK, bytes);
        }
    }

    /** Revokes the call if it is still open after this time, or up to a second earlier. Replaces an earlier limit. */
    public void limitTime(Limit limit, long seconds) {
        timeLimit = limit;
        stallSeconds = 0;
        secondsLeft.set(seconds);
    }

    /** Revokes the call if its client reads nothing for this time. Replaces an earlier limit. */
    public void limitStall(long seconds) {
        limitTime(Limit.RESPONSE_TIME, seconds);
        stallSeconds = seconds;
    }

    /** Starts the usual time for a response, unless the call has a time limit. */
    void limitResponseTime() {
        if (secondsLeft.get() <= 0) {
            limitStall(Limit.RESPONSE_TIME.value());
        }
    }

    void endTimeLimit() {
        secondsLeft.set(0);
    }

    void countSecond() {
        if (secondsLeft.decrementAndGet() == 0) {
            revoke(timeLimit);
        }
    }

    @Override
    public void close() {
        synchronized (budget) {
            if (!closed) {
                closed = true;
                account.charges.remove(this);
                account.waits.remove(this);
                budget.add(account, Use.LASTING, -holdings.of(Use.LASTING));
                budget.add(account, Use.REQUESTS, -holdings.of(Use.REQUESTS));
                budget.add(account, Use.WORK, -holdings.of(Use.WORK));
                budget.callEnded(account, revoked);
            }
        }
    }
}
