package io.jangada.testkit.check;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Checks one listener of a node: it receives each change in order, and no change from after its removal. A state is the
 * part of the node's status that this listener follows.
 */
public final class ListenerPromises {
    private record Change(long term, Object state) {}

    private final String name;
    /** The states that the node has had and the listener has not received, in order. */
    private final Deque<Change> awaited = new ArrayDeque<>();

    private @Nullable Object received;
    private long receivedTerm;
    private long removedInTerm = Long.MAX_VALUE;

    /**
     * Creates the checker for a listener that is added in this term.
     *
     * @param name describes the listener in messages
     */
    public ListenerPromises(String name, long term) {
        this.name = name;
        this.receivedTerm = term;
    }

    /** Records the current state of the node. States before the first call of the listener need not be reported. */
    public void occurred(long term, Object state) {
        Object latest = awaited.isEmpty() ? received : awaited.getLast().state();
        if (latest != null && !latest.equals(state)) {
            awaited.add(new Change(term, state));
        }
    }

    /** Checks a call of the listener. */
    public void received(long term, Object state) {
        Change next = awaited.peek();
        if (term < receivedTerm) {
            throw violation("receives " + state + " after term " + receivedTerm);
        } else if (term > removedInTerm) {
            throw violation("receives " + state + ", although it was removed in term " + removedInTerm);
        } else if (next != null && next.state().equals(state)) {
            awaited.remove();
        } else if (next != null && term > next.term()) {
            throw violation("receives " + state + ", but has missed " + next.state());
        }
        received = state;
        receivedTerm = term;
    }

    /** Records that the listener is removed in this term. */
    public void removed(long term) {
        removedInTerm = term;
        awaited.clear();
    }

    /** Checks that the last call of the listener had the state in which its node has stopped. */
    public void ended(Object state) {
        if (!state.equals(received)) {
            throw violation("ends with " + received + " instead of " + state);
        }
    }

    /** Returns the call that the listener still waits for; empty if it is up to date. */
    public String reasonToWait() {
        if (received == null) {
            return name + " has not been called";
        }
        return awaited.isEmpty()
                ? ""
                : name + " has not received " + awaited.getFirst().state();
    }

    private SafetyViolation violation(String what) {
        return new SafetyViolation("ListenerPromises", name + " " + what);
    }
}
