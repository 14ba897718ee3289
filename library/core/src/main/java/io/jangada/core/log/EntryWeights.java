package io.jangada.core.log;

/** The average weight of recent entries. Entries before the newest 65,536 lose influence gradually. */
final class EntryWeights {
    private static final int MAX_COUNT = 1 << 16;

    private long sum;
    private int count;

    void add(int weight) {
        sum += weight;
        count++;
        if (count == MAX_COUNT) {
            sum /= 2;
            count /= 2;
        }
    }

    /** Returns the average, or 0 without any entry. */
    long average() {
        return count == 0 ? 0 : sum / count;
    }
}
