package io.jangada.testkit.explore;

/** The states of a group that a search has reached, numbered in that order. */
final class SeenStates {
    private final Dictionary states = new Dictionary();
    private final Dictionary networks = new Dictionary();
    private final Varints buffer = new Varints();

    int size() {
        return states.size();
    }

    /** Returns the number of this state. A new state gets the previous {@link #size}. */
    int numberOf(GroupState state) {
        if (state.networkNumber == GroupState.CHANGED) {
            buffer.clear();
            int previous = 0;
            for (int input = state.network.nextSetBit(0); input >= 0; input = state.network.nextSetBit(input + 1)) {
                buffer.write(input - previous);
                previous = input;
            }
            state.networkNumber = networks.numberOf(buffer);
        }
        buffer.clear();
        for (int node : state.nodes) {
            buffer.write(node);
        }
        buffer.write(state.checkers);
        buffer.write(state.used);
        buffer.write(state.networkNumber);
        return states.numberOf(buffer);
    }

    void load(int number, GroupState state) {
        states.load(number, buffer);
        for (int node = 0; node < state.nodes.length; node++) {
            state.nodes[node] = buffer.readInt();
        }
        state.checkers = buffer.readInt();
        state.used = buffer.read();
        state.networkNumber = buffer.readInt();
        networks.load(state.networkNumber, buffer);
        state.network.clear();
        for (int input = 0; buffer.hasMore(); ) {
            input += buffer.readInt();
            state.network.set(input);
        }
    }
}
