package io.jangada.testkit.explore;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state of a group, as the numbers of its parts. */
final class GroupState {
    static final int CHANGED = -1;

    /** A step of one node. A reply is the answer to a message that leaves its receiver unchanged. */
    record Move(int input, int step, boolean reply) {}

    final int[] nodes;
    int checkers;
    /** How often each allowance has been used, in four bits each. */
    long used;
    /** The inputs that deliver the messages that have ever been sent. */
    final BitSet network = new BitSet();
    /** The number of {@link #network}, or {@link #CHANGED}. */
    int networkNumber = CHANGED;

    /** The rule that the latest step has broken. */
    @Nullable
    Finding finding;

    /** The steps from the previous state to this one. */
    final List<Move> moves = new ArrayList<>();

    GroupState(int size) {
        nodes = new int[size];
    }

    void copyFrom(GroupState other) {
        System.arraycopy(other.nodes, 0, nodes, 0, nodes.length);
        checkers = other.checkers;
        used = other.used;
        network.clear();
        network.or(other.network);
        networkNumber = other.networkNumber;
        finding = null;
        moves.clear();
    }
}
