package io.jangada.labs.raft;

import io.jangada.labs.LabFailure;
import io.jangada.labs.LabState;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The states of the connected servers at one moment, with checks. Immutable. */
final class ConnectedStates {
    private final TreeMap<Integer, LabState> states;

    /** Creates the set from the states by server number. */
    ConnectedStates(Map<Integer, LabState> states) {
        this.states = new TreeMap<>(states);
    }

    /**
     * Returns the leader of the highest term that has one; empty if there is none. Fails if a term has two leaders.
     * Leaders of different terms are allowed.
     */
    OptionalInt leader() {
        TreeMap<Long, Integer> leaders = new TreeMap<>();
        states.forEach((server, state) -> {
            Integer other = state.isLeader() ? leaders.put(state.term(), server) : null;
            if (other != null) {
                throw new LabFailure("servers " + other + " and " + server + " both lead in term " + state.term());
            }
        });
        return leaders.isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(leaders.lastEntry().getValue());
    }

    /** Checks that no server considers itself the leader. */
    void requireNoLeader() {
        states.forEach((server, state) -> {
            if (state.isLeader()) {
                throw new LabFailure("server " + server + " considers itself the leader of term " + state.term()
                        + ", but no majority is connected");
            }
        });
    }

    /** Returns the common term of all servers. Fails if their terms differ. */
    long sameTerm() {
        OptionalLong term = states.values().stream()
                .mapToLong(LabState::term)
                .distinct()
                .reduce((one, other) -> {
                    throw new LabFailure("connected servers are in different terms, " + one + " and " + other);
                });
        return term.orElseThrow(() -> new LabFailure("no server is connected"));
    }
}
