package io.jangada.testkit.explore;

import java.util.Arrays;

/** A growing list of ints. It consists of pages, so it needs no second copy while it grows. */
final class IntColumn {
    private static final int PAGE_SIZE = 1 << 12;

    private int[][] pages = new int[16][];
    private int size;

    void add(int value) {
        if (size % PAGE_SIZE == 0) {
            if (size / PAGE_SIZE == pages.length) {
                pages = Arrays.copyOf(pages, 2 * pages.length);
            }
            pages[size / PAGE_SIZE] = new int[PAGE_SIZE];
        }
        pages[size / PAGE_SIZE][size % PAGE_SIZE] = value;
        size++;
    }

    int get(int index) {
        return pages[index / PAGE_SIZE][index % PAGE_SIZE];
    }

    int size() {
        return size;
    }
}
