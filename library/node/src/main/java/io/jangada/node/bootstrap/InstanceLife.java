package io.jangada.node.bootstrap;

import static io.jangada.node.bootstrap.InstanceState.CATCHING_UP;
import static io.jangada.node.bootstrap.InstanceState.CHECKING;
import static io.jangada.node.bootstrap.InstanceState.COMPARING;
import static io.jangada.node.bootstrap.InstanceState.COPY;
import static io.jangada.node.bootstrap.InstanceState.DETACHED;
import static io.jangada.node.bootstrap.InstanceState.IN_DOUBT;
import static io.jangada.node.bootstrap.InstanceState.JOINING;
import static io.jangada.node.bootstrap.InstanceState.LEFT;
import static io.jangada.node.bootstrap.InstanceState.MOVING;
import static io.jangada.node.bootstrap.InstanceState.OUTVOTED;
import static io.jangada.node.bootstrap.InstanceState.READY;
import static io.jangada.node.bootstrap.InstanceState.REPLACED;

import io.jangada.node.bootstrap.InstanceState.May;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of an instance, as a state machine without I/O. Each event is a method, and has no effect in a state
 * that does not expect it. Not thread-safe.
 *
 * <pre>
 *   CHECKING or MOVING -> JOINING -> CATCHING_UP -> COMPARING -> READY
 *                          |   ^          ^                        |
 *                       LEFT   IN_DOUBT   +------ DETACHED &lt;-------+
 * </pre>
 */
public final class InstanceLife {
    private static final String NO_LEADER = "a leader. Check that a majority of the members runs and can be reached";

    private InstanceState state;
    private String reason;

    /** The advice for an outvoted replica. It overrides the state, which advances so that the replica is compared. */
    private @Nullable String verdict;

    /** @param own null for a node that asks no other instance */
    public InstanceLife(@Nullable InstanceReport own, boolean hosted) {
        boolean checks = own != null
                && !own.lineage().isEmpty()
                && (!own.outsiders().isEmpty() || (!hosted && own.addresses().size() > 1));
        state = own != null && own.isDisplaced() ? MOVING : checks ? CHECKING : JOINING;
        reason = own != null && own.settings().listed()
                ? "the answers of " + own.settings().named()
                : NO_LEADER;
    }

    public InstanceState state() {
        return verdict != null && state.may(May.SEND) ? OUTVOTED : state;
    }

    public boolean may(May action) {
        return state().may(action);
    }

    /** Returns whether the instance is at this step, outvoted or not. */
    public boolean isAt(InstanceState step) {
        return state == step;
    }

    public boolean isStarting() {
        return state == CHECKING || state == MOVING;
    }

    public boolean isAttached() {
        return state == CATCHING_UP || state == COMPARING || state == READY;
    }

    public boolean hasVoted() {
        return isAttached() || state == DETACHED;
    }

    public boolean isFinal() {
        return state == COPY || state == REPLACED;
    }

    /** Continues the words "waits for". */
    public @Nullable String waitingFor() {
        return state == LEFT || may(May.BE_READY) ? null : state() == OUTVOTED ? verdict : reason;
    }

    private void enter(boolean expected, InstanceState next, String why) {
        if (expected && !isFinal()) {
            state = next;
            reason = why;
        }
    }

    /** No answer speaks against this instance. */
    public void confirmed() {
        enter(isStarting() || state == IN_DOUBT, JOINING, state == IN_DOUBT ? NO_LEADER : reason);
    }

    /** A round of answers has shown why this instance has no leader or no vote. */
    public void explained(String why) {
        enter(!isAttached(), state == LEFT ? JOINING : state, why);
    }

    public void doubted(String why) {
        enter(true, IN_DOUBT, why);
    }

    public void originalAnswered(String why) {
        enter(true, COPY, why);
    }

    public void successorAnswered() {
        enter(true, REPLACED, "its stop, because an operator has recovered the group without it");
    }

    public void left() {
        enter(state == JOINING, LEFT, reason);
    }

    /** The instance has a leader, and the role that its settings ask for. */
    public void attached() {
        enter(
                state == JOINING || state == DETACHED,
                CATCHING_UP,
                "its state machine to apply the entries that the leader has committed");
    }

    public void detached() {
        enter(isAttached(), DETACHED, NO_LEADER);
    }

    public void caughtUp() {
        enter(
                state == CATCHING_UP,
                COMPARING,
                "a comparison that confirms its state. The log names replicas that differ");
    }

    public void compared() {
        enter(state == COMPARING, READY, reason);
    }

    /** Sets the advice for an outvoted replica, or null if no verdict is in force. */
    public void judged(@Nullable String advice) {
        verdict = advice;
    }
}
