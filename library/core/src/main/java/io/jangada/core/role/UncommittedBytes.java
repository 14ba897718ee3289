package io.jangada.core.role;

import io.jangada.core.model.Entry;
import java.util.ArrayDeque;
import java.util.Deque;

/** Limits the size of the commands that a leader has appended and that are not applicable yet. */
final class UncommittedBytes {

    private record Appended(long index, int weight) {}

    private final Deque<Appended> appended = new ArrayDeque<>();
    private final long limit;
    private long weight;

    UncommittedBytes(long limit) {
        this.limit = limit;
    }

    boolean isBelowLimit() {
        return weight < limit;
    }

    void appended(Entry entry) {
        appended.add(new Appended(entry.index(), entry.weight()));
        weight += entry.weight();
    }

    void releaseTo(long index) {
        for (Appended oldest = appended.peek(); oldest != null && oldest.index <= index; oldest = appended.peek()) {
            weight -= oldest.weight;
            appended.remove();
        }
    }
}
