package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Holdings;
import io.jangada.server.net.ClientBudget.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** The memory of one call in the {@link ClientBudget}. A closed charge holds nothing and gets nothing. Thread-safe. */
public final class Charge implements AutoCloseable {
    /** The ticks without progress after which a call is revoked: 10 seconds. */
    private static final int MAX_AGE = 200;

    /** A stalled client ages by this much in each tick, so it has one second. */
    private static final int STALLED_AGE = 10;

    private final Account account;
    private final ClientBudget budget;
    private final Runnable revoke;
    private final Holdings holdings = new Holdings();
    private volatile boolean receiving;
    private long unsentBytes;
    /** The bytes that the client has sent or read since the age was reset. */
    private long movedBytes;

    private final List<Future<?>> timers = new ArrayList<>(0);
    private int age;
    private boolean revoked;
    private volatile boolean closed;

    Charge(Account account, Runnable revoke) {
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

    /** Releases all bytes of a use, and returns their number. */
    public long release(Use use) {
        synchronized (budget) {
            long bytes = closed ? 0 : holdings.of(use);
            add(use, -bytes);
            return bytes;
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
        synchronized (budget) {
            movedBytes += bytes;
            if (movedBytes >= (holdings.of(Use.REQUESTS) + unsentBytes) / 8) {
                movedBytes = 0;
                age = 0;
            }
        }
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
        age = stalled ? age + STALLED_AGE : needsClient || account.waits.containsKey(this) ? age + 1 : 0;
        if (age > MAX_AGE) {
            revoke(stalled ? Limit.STALLED_CLIENT : Limit.MEMORY_WAIT);
        }
    }

    void revoke(Limit limit) {
        if (!revoked) {
            revoked = true;
            account.execute(() -> {
                if (!closed) {
                    refused(limit);
                    revoke.run();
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
            Charge work = account.charge(() -> {});
            long bytes = closed ? 0 : holdings.of(Use.WORK);
            work.add(Use.WORK, bytes);
            add(Use.WORK, -bytes);
            return work;
        }
    }

    /** Ties a timer to this charge, because the timer would keep the call in memory. */
    public void cancelWhenClosed(Future<?> timer) {
        synchronized (budget) {
            if (closed) {
                timer.cancel(false);
            } else {
                timers.add(timer);
            }
        }
    }

    @Override
    public void close() {
        synchronized (budget) {
            if (!closed) {
                closed = true;
                timers.forEach(timer -> timer.cancel(false));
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
