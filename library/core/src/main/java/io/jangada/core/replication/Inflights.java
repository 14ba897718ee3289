package io.jangada.core.replication;

import io.jangada.core.config.Limits;
import java.util.ArrayDeque;
import java.util.Deque;

/** The unanswered appends to one follower, limited in number and bytes. */
final class Inflights {

    private record Sent(long lastIndex, long weight, long sentAtNanos) {}

    private final Deque<Sent> sent = new ArrayDeque<>();
    private final Limits limits;
    private long weight;

    Inflights(Limits limits) {
        this.limits = limits;
    }

    boolean isFull() {
        return sent.size() >= limits.maxInflightAppends() || weight >= limits.maxInflightBytes();
    }

    boolean isEmpty() {
        return sent.isEmpty();
    }

    void add(long lastIndex, long messageWeight, long nowNanos) {
        sent.add(new Sent(lastIndex, messageWeight, nowNanos));
        weight += messageWeight;
    }

    /** Removes all appends whose last entry is at or before this index. */
    void acknowledge(long matchIndex) {
        for (Sent oldest = sent.peek(); oldest != null && oldest.lastIndex <= matchIndex; oldest = sent.peek()) {
            weight -= oldest.weight;
            sent.remove();
        }
    }

    boolean oldestIsOlderThan(long nanos, long nowNanos) {
        Sent oldest = sent.peek();
        return oldest != null && nowNanos - oldest.sentAtNanos > nanos;
    }

    void clear() {
        sent.clear();
        weight = 0;
    }
}
