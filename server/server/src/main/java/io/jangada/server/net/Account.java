package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Holdings;
import io.jangada.server.net.ClientBudget.Use;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The memory of one connection in the {@link ClientBudget}. Thread-safe. */
public final class Account {
    /** The objects and buffers of an idle connection. */
    static final long CONNECTION_BYTES = 12 << 10;

    /** If a connection delivers this much in a tick, its requests may be slow only because the server is. */
    private static final long BUSY_BYTES = 8 << 10;

    final ClientBudget budget;
    final InetAddress address;
    final Holdings ofAddress;
    final Holdings holdings = new Holdings();
    /** The open charges, oldest first. */
    final Set<Charge> charges = new LinkedHashSet<>();

    final Map<Charge, Wait> waits = new LinkedHashMap<>();
    private final Executor executor;
    /** Continues to read the connection; null unless its input waits. */
    private @Nullable Runnable reader;

    /** The input since the last tick. */
    private long admittedBytes;

    /** The memory for work that a call waits for, and the action that needs it. */
    record Wait(long bytes, Runnable then) {
        Wait and(Wait other) {
            return new Wait(bytes + other.bytes, () -> {
                then.run();
                other.then.run();
            });
        }
    }

    Account(ClientBudget budget, InetAddress address, Holdings ofAddress, Executor executor) {
        this.budget = budget;
        this.address = address;
        this.ofAddress = ofAddress;
        this.executor = executor;
    }

    /**
     * Returns an empty charge.
     *
     * @param revoke must end the call and close the charge
     */
    public Charge charge(Consumer<Limit> revoke) {
        Charge charge = new Charge(this, revoke);
        synchronized (budget) {
            charges.add(charge);
        }
        return charge;
    }

    /**
     * Returns how many of the bytes that have arrived may be decoded now. If the result is −1, the action runs when
     * there is memory again.
     */
    public int admit(int bytes, Runnable whenReadable) {
        synchronized (budget) {
            if (budget.fits(this, Use.REQUESTS, 0)) {
                // Ten bytes of HTTP/2 can start a call, so a piece is a tiny part of the budget.
                int usual = (int) Math.max(1 << 10, Math.min(budget.limitBytes() >> 15, 8 << 10));
                int piece = Math.min(bytes, budget.isTight() ? 128 : usual);
                admittedBytes += piece;
                return piece;
            }
            reader = whenReadable;
            budget.waits(this);
            return -1;
        }
    }

    /** Logs and counts that a limit refuses something of this connection. */
    public void refused(Limit limit) {
        budget.refused(limit, address);
    }

    /** Gives each unsent response a time limit if it has none, and returns whether there is such a response. */
    boolean limitUnsentResponses() {
        synchronized (budget) {
            List<Charge> unsent = charges.stream().filter(Charge::isSending).toList();
            unsent.forEach(Charge::limitResponseTime);
            return !unsent.isEmpty();
        }
    }

    /** Ends the connection. Its charges count until they are closed. */
    public void close() {
        synchronized (budget) {
            reader = null;
            budget.close(this);
        }
    }

    boolean waits() {
        return isPaused() || !waits.isEmpty();
    }

    boolean isPaused() {
        return reader != null;
    }

    boolean isReceiving() {
        return isPaused() || charges.stream().mapToLong(Charge::receivedBytes).sum() > ClientBudget.ALLOWANCE_BYTES;
    }

    /** Ends one wait whose memory fits, and returns whether there was one. */
    boolean wakeFirst() {
        Runnable action = reader;
        if (action != null && budget.fits(this, Use.REQUESTS, 0)) {
            reader = null;
            execute(action);
            return true;
        }
        Charge first = waits.isEmpty() ? null : waits.keySet().iterator().next();
        Wait wait = waits.get(first);
        if (first == null || wait == null || !first.tryAdd(Use.WORK, wait.bytes())) {
            return false;
        }
        waits.remove(first);
        execute(wait.then());
        return true;
    }

    /**
     * Lets one tick pass for all calls.
     *
     * @param maxReceivedBytes if only the input waits, half-received requests after these bytes are revoked at once
     */
    void age(long maxReceivedBytes) {
        if (waits() || holdings.sum() - holdings.of(Use.LASTING) > ClientBudget.ALLOWANCE_BYTES) {
            long receivedBytes = 0;
            for (Charge charge : charges) {
                if (isPaused() && waits.isEmpty() && receivedBytes > maxReceivedBytes && charge.receivedBytes() > 0) {
                    charge.revoke(Limit.MEMORY_WAIT);
                }
                receivedBytes += charge.receivedBytes();
                charge.age(isPaused(), admittedBytes >= BUSY_BYTES);
            }
        }
        admittedBytes = 0;
    }

    void execute(Runnable action) {
        try {
            executor.execute(action);
        } catch (RejectedExecutionException e) {
            // The server is being stopped.
        }
    }
}
