package io.jangada.testkit.explore;

/** A map from the numbers of a state and an input to the number of the result. */
final class StepCache {
    static final int UNKNOWN = Integer.MIN_VALUE;

    /** Three ints for each slot: the state plus 1, or 0 if the slot is free; the input; the result. */
    private int[] slots = new int[3 << 10];

    private int mask = (1 << 10) - 1;
    private int size;

    /** Returns the result, or {@link #UNKNOWN}. */
    int get(int state, int input) {
        int at = find(state, input);
        return slots[at] == 0 ? UNKNOWN : slots[at + 2];
    }

    /** Adds a result that is unknown. */
    void put(int state, int input, int result) {
        write(state, input, result);
        if (++size > mask / 4 * 3) {
            int[] old = slots;
            slots = new int[2 * old.length];
            mask = 2 * mask + 1;
            for (int at = 0; at < old.length; at += 3) {
                if (old[at] != 0) {
                    write(old[at] - 1, old[at + 1], old[at + 2]);
                }
            }
        }
    }

    private void write(int state, int input, int result) {
        int at = find(state, input);
        slots[at] = state + 1;
        slots[at + 1] = input;
        slots[at + 2] = result;
    }

    private int find(int state, int input) {
        int slot = (int) Dictionary.mix(Dictionary.mix((long) state << 32 | input)) & mask;
        while (slots[3 * slot] != 0 && (slots[3 * slot] != state + 1 || slots[3 * slot + 1] != input)) {
            slot = (slot + 1) & mask;
        }
        return 3 * slot;
    }

    int size() {
        return size;
    }
}
