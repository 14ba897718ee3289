package io.jangada.node.apply;

import java.util.List;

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

    private enum Action {
        END_BATCH,
        STORE_BATCH,
        READ,
        SNAPSHOT
    }

    private static final class Reasons {
        static final String UNREADABLE = "this node cannot read an entry; see its log";
        static final String RESTORE = "the group restores a backup; retry after it";
    }

    private final String reason;
    private final boolean endsBatches;
    private final boolean storesBatches;
    private final boolean runsReads;
    private final boolean takesSnapshots;

    ApplyMode(String reason, Action... actions) {
        List<Action> permitted = List.of(actions);
        this.reason = reason;
        this.endsBatches = permitted.contains(Action.END_BATCH);
        this.storesBatches = permitted.contains(Action.STORE_BATCH);
        this.runsReads = permitted.contains(Action.READ);
        this.takesSnapshots = permitted.contains(Action.SNAPSHOT);
    }

    /** Returns whether the applied index may rise, and commands may get their results. */
    boolean endsBatches() {
        return endsBatches;
    }

    /** Returns whether the node may call {@code batchApplied}, which can make the applied index durable. */
    boolean storesBatches() {
        return storesBatches;
    }

    boolean runsReads() {
        return runsReads;
    }

    boolean takesSnapshots() {
        return takesSnapshots;
    }

    /** Returns why a request fails that this mode does not serve. */
    String reason() {
        return reason;
    }
}
