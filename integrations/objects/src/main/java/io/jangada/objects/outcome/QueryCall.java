package io.jangada.objects.outcome;

import io.jangada.objects.json.UnstorableException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a query. It counts the rows that the query holds, and frees those of finished pages. Thread-safe. */
public final class QueryCall extends UserCall {
    private record Held(long number, long bytes, BooleanSupplier release) {}

    private final QueryMemory memory;

    /** Guards the following fields. The lock of this object must stay free while a thread waits for memory. */
    private final Object lock = new Object();

    /** The rows and keys that were read since the start of the first page. */
    private final Deque<Held> held = new ArrayDeque<>(1);

    private long pages;
    private long usedBytes;
    private volatile boolean ended;

    /** True if this query has used the shared budget. Others need not take its lock. */
    private volatile boolean isLarge;

    QueryCall(TableSet data, long startNanos, QueryMemory memory) {
        super(data, startNanos);
        this.memory = memory;
    }

    /** Counts memory that the query retains or frees. It can wait for other queries. */
    public void charge(long bytes) {
        if (bytes != 0) {
            synchronized (lock) {
                use(usedBytes + bytes);
            }
        }
        if (isAbandoned()) {
            throw stopped();
        }
    }

    private void use(long bytes) {
        if (bytes > memory.limitBytes) {
            throw new UnstorableException("The query holds more than " + memory.limitBytes
                    + " bytes of rows. Use a range of keys, or read the table with Table.pages");
        } else if (Math.max(bytes, usedBytes) > memory.freeBytes) {
            isLarge = true;
            try {
                memory.use(this, bytes);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw stopped();
            }
        }
        usedBytes = bytes;
    }

    private static UnstorableException stopped() {
        return new UnstorableException("The query was cancelled, or has exceeded its time limit. Do less in one query");
    }

    /**
     * Lets the end of the current page free bytes that have been charged.
     *
     * @param release returns false if the query still needs them
     */
    void freeAfterPage(long bytes, BooleanSupplier release) {
        synchronized (lock) {
            if (pages > 0) {
                held.add(new Held(pages, bytes, release));
            }
        }
    }

    /** Starts a page of a scan, and returns the action that ends it. Scans can be nested. */
    Runnable startPage() {
        long number;
        synchronized (lock) {
            number = ++pages;
        }
        return () -> {
            long freed = 0;
            for (Held each = takeSince(number); each != null; each = takeSince(number)) {
                freed += each.release.getAsBoolean() ? each.bytes : 0;
            }
            charge(-freed);
        };
    }

    private @Nullable Held takeSince(long page) {
        synchronized (lock) {
            return held.isEmpty() || held.getLast().number < page ? null : held.removeLast();
        }
    }

    /** Returns whether the shared budget has stopped counting this query. Its copy can be in a result. */
    boolean isOver() {
        return ended || isAbandoned();
    }

    @Override
    synchronized void abandon() {
        super.abandon();
        memory.wake();
    }

    @Override
    synchronized void end() {
        super.end();
        ended = true;
        if (isLarge) {
            memory.remove(this);
        }
    }
}
