package io.jangada.server.api;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream that may have changes, in the order of their deliveries.
 *
 * <p>A crowd is more than {@link #CROWD} watches of one range. Its responses cost more than the write that causes them,
 * so the other watches go first. After each change, that many watches of crowds are served. The rest waits for the
 * writes in progress, and gets their events in the same response. Without such a write, nothing waits.
 *
 * @param <W> a watch
 */
final class DeliveryQueue<W> {
    static final int CROWD = 64;

    /** After this time, a watch of a crowd waits for no write, and takes turns with the other watches. */
    static final long MAX_WAIT_NANOS = 20_000_000;

    private final LongSupplier nanoTime;
    private final LongSupplier revision;
    private final BooleanSupplier mayWait;
    private final SequencedSet<W> others = new LinkedHashSet<>();
    /** The watches of crowds, each with the time at which it was added. */
    private final SequencedMap<W, Long> crowds = new LinkedHashMap<>();

    /** The number of watches of crowds that were served at {@link #servedRevision}. */
    private long served;

    private long servedRevision;
    private boolean otherWasLast;

    /**
     * @param revision returns the revision of the store
     * @param mayWait returns whether crowds have a write to wait for
     */
    DeliveryQueue(LongSupplier nanoTime, LongSupplier revision, BooleanSupplier mayWait) {
        this.nanoTime = nanoTime;
        this.revision = revision;
        this.mayWait = mayWait;
    }

    /** @param watchesOfRange the number of watches with the same range, on all streams */
    void add(W watch, int watchesOfRange) {
        if (watchesOfRange > CROWD) {
            crowds.put(watch, nanoTime.getAsLong());
        } else {
            others.add(watch);
        }
    }

    /** Returns the watch to serve, which the caller must remove; null if there is none, or if all wait. */
    @Nullable
    W next() {
        Map.Entry<W, Long> first = crowds.firstEntry();
        boolean late = first != null && nanoTime.getAsLong() - first.getValue() >= MAX_WAIT_NANOS;
        otherWasLast = hasOthers() && !(late && otherWasLast);
        if (otherWasLast) {
            return others.getFirst();
        } else if (first == null) {
            return null;
        } else if (late) {
            return first.getKey();
        }
        long current = revision.getAsLong();
        served = current == servedRevision ? served + 1 : 1;
        servedRevision = current;
        return served > CROWD && mayWait.getAsBoolean() ? null : first.getKey();
    }

    void remove(W watch) {
        if (!others.remove(watch)) {
            crowds.remove(watch);
        }
    }

    /** Returns whether a watch is queued that belongs to no crowd. */
    boolean hasOthers() {
        return !others.isEmpty();
    }

    boolean isEmpty() {
        return others.isEmpty() && crowds.isEmpty();
    }

    void clear() {
        others.clear();
        crowds.clear();
    }
}
