package io.jangada.core.replication;

import io.jangada.core.config.Limits;
import io.jangada.core.log.LongQueue;

/** The unanswered appends to one follower, limited in number and bytes. */
final class Inflights {
    private static final int FIELDS = 3;

    /** The last index, the weight and the time of each append. */
    private final LongQueue sent = new LongQueue();

    private final Limits limits;
    private long weight;

    Inflights(Limits limits) {
        this.limits = limits;
    }

    boolean isFull() {
        return sent.size() / FIELDS >= limits.maxInflightAppends() || weight >= limits.maxInflightBytes();
    }

    boolean isEmpty() {
        return sent.size() == 0;
    }

    void add(long lastIndex, long messageWeight, long nowNanos) {
        sent.add(lastIndex);
        sent.add(messageWeight);
        sent.add(nowNanos);
        weight += messageWeight;
    }

    /** Removes all appends whose last entry is at or before this index. */
    void acknowledge(long matchIndex) {
        while (!isEmpty() && sent.get(0) <= matchIndex) {
            sent.remove();
            weight -= sent.remove();
            sent.remove();
        }
    }

    boolean oldestIsOlderThan(long nanos, long nowNanos) {
        return !isEmpty() && nowNanos - oldestAtNanos() > nanos;
    }

    long oldestAtNanos() {
        return sent.get(2);
    }

    void clear() {
        acknowledge(Long.MAX_VALUE);
    }
}
