package io.jangada.node.apply;

import java.util.stream.Stream;

/** The states of the {@link Applier}, with the actions that each permits. If several apply, the first one counts. */
enum ApplyMode {
    /** The node waits before a command to skip, or has skipped it and has not reached its record. */
    SKIP("this node waits until its group skips an entry; see its log"),

    /** As {@link #UNREADABLE}, but during {@link #DOUBT}, {@link #TRIAL} or {@link #RESTORE}. */
    UNREADABLE_AND_UNSETTLED(Reasons.UNREADABLE, Action.END_BATCH),

    /** The node waits for a copy of the next entry. */
    UNREADABLE(Reasons.UNREADABLE, Action.END_BATCH, Action.STORE_BATCH),

    /** The sessions have refused commands that may be data from before them. */
    DOUBT("this node catches up", Action.END_BATCH),

    /** The state machine has the state of a backup that the log has not decided. */
    TRIAL(Reasons.RESTORE, Action.END_BATCH),

    /** The latest applied entry is a piece of a backup. */
    RESTORE(Reasons.RESTORE, Action.END_BATCH, Action.READ),

    NORMAL("", Action.END_BATCH, Action.STORE_BATCH, Action.READ, Action.SNAPSHOT);

    enum Action {
        /** Raise the applied index, and deliver the results. */
        END_BATCH(1),
        /** Call {@code StateMachine.batchApplied}, which can make the applied index durable. */
        STORE_BATCH(2),
        READ(4),
        SNAPSHOT(8);

        private final int bit;

        Action(int bit) {
            this.bit = bit;
        }
    }

    private static final class Reasons {
        static final String UNREADABLE = "this node cannot read an entry; see its log";
        static final String RESTORE = "the group restores a backup; retry after it";
    }

    private final String reason;
    private final int permitted;

    ApplyMode(String reason, Action... actions) {
        this.reason = reason;
        this.permitted = Stream.of(actions).mapToInt(action -> action.bit).sum();
    }

    boolean permits(Action action) {
        return (permitted & action.bit) != 0;
    }

    /** Returns why a request fails that this mode does not serve. */
    String reason() {
        return reason;
    }
}
