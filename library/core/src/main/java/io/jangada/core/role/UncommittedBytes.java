package io.jangada.core.role;

import io.jangada.core.log.LongQueue;
import io.jangada.core.model.Entry;

/** Limits the size of the commands that a leader has appended and that are not applicable yet. */
final class UncommittedBytes {
    /** The index and then the weight of each command. */
    private final LongQueue appended = new LongQueue();

    private final long limit;
    private long weight;

    UncommittedBytes(long limit) {
        this.limit = limit;
    }

    boolean isBelowLimit() {
        return weight < limit;
    }

    void appended(Entry entry) {
        appended.add(entry.index());
        appended.add(entry.weight());
        weight += entry.weight();
    }

    void releaseTo(long index) {
        while (appended.size() > 0 && appended.get(0) <= index) {
            appended.remove();
            weight -= appended.remove();
        }
    }
}
