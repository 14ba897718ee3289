package io.jangada.kv.engine;

import io.jangada.kv.memory.SeededHash;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Finds the changes in a {@link WriteBuffer} by their keys. Adding only appends: the keys are hashed or sorted when a
 * reader needs that, many at once. Thread-safe.
 */
final class KeyIndex {
    /** The address of a key without a change. */
    static final int NONE = -1;

    /** Each run is more than this many times as long as the next one, so there are few. */
    private static final int RUN_RATIO = 4;

    private final KeyList keys = new KeyList();
    private final Deque<SortedRun> runs = new ArrayDeque<>();
    private int sorted;

    /** A hash table with linear probing of the newest entry of each key. At most half of it is used. */
    private int[] newest = {NONE};

    /** For each entry, the previous one with the same key. */
    private int[] previous = {};

    private int hashed;

    synchronized void add(byte[] key, int address) {
        keys.add(key, address);
    }

    /** Returns the address of the last change of the key before the address {@code end}, or {@link #NONE}. */
    synchronized int find(byte[] key, int end) {
        hashNewKeys();
        int slot = SeededHash.of(key, 0, key.length) & (newest.length - 1);
        while (newest[slot] != NONE && keys.compare(newest[slot], key) != 0) {
            slot = (slot + 1) & (newest.length - 1);
        }
        int entry = newest[slot];
        while (entry != NONE && keys.address(entry) >= end) {
            entry = previous[entry];
        }
        return entry == NONE ? NONE : keys.address(entry);
    }

    private void hashNewKeys() {
        if (keys.size() > previous.length) {
            previous = new int[4 * Integer.highestOneBit(keys.size())];
            newest = new int[2 * previous.length];
            Arrays.fill(newest, NONE);
            hashed = 0;
        }
        for (; hashed < keys.size(); hashed++) {
            int slot = keys.hash(hashed) & (newest.length - 1);
            while (newest[slot] != NONE && keys.compare(newest[slot], hashed) != 0) {
                slot = (slot + 1) & (newest.length - 1);
            }
            previous[hashed] = newest[slot];
            newest[slot] = hashed;
        }
    }

    /** Returns all entries in a few runs, the newest run first. */
    synchronized List<SortedRun> runs() {
        if (sorted < keys.size()) {
            SortedRun run = SortedRun.of(keys, sorted);
            while (!runs.isEmpty() && runs.getFirst().size() <= RUN_RATIO * run.size()) {
                run = runs.removeFirst().followedBy(run);
            }
            runs.addFirst(run);
            sorted = keys.size();
        }
        return List.copyOf(runs);
    }

    /** Returns all entries in one run. Call it only after the last {@link #add}. Does not block readers. */
    SortedRun sortAll() {
        List<SortedRun> older;
        int first;
        synchronized (this) {
            older = List.copyOf(runs);
            first = sorted;
        }
        SortedRun all = SortedRun.of(keys, first);
        for (SortedRun run : older) {
            all = all.size() == 0 ? run : run.followedBy(all);
        }
        return all;
    }
}
