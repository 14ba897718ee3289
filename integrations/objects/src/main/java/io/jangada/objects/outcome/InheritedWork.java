package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * The timers that may have ended the JVM of an earlier leader: those that were due when this leadership began, and
 * suspect ones. The runner commits an announcement before it runs them, and the next leader rejects the announced
 * timers that are still open. So the second leader that such a command stops is the last.
 *
 * <p>Each announcement costs a commit, so it covers a group of timers. It is the id of the last one, and stays in the
 * head of each outcome until they have ended.
 */
final class InheritedWork {
    static final String REASON = "Two leaders have stopped while it was open, the second while running it or a command"
            + " next to it. Make sure that it does not end the JVM, and send it again";

    /** The previous leader has run the timers in the same order, and fewer than this many beyond its last commit. */
    private static final int MAX_COMMANDS = 4_096;

    /** The groups are as small as this number of commits permits, because a group is rejected as a whole. */
    private static final int GROUPS = 8;

    private static final int MAX_GROUP_COMMANDS = 256;
    private static final int REQUEST_ID_CHARS = 1 + Long.BYTES;

    /** The next step for a command that may have ended the JVM of a leader. */
    enum Clearance {
        RUN,
        ANNOUNCE,
        /** Its announcement is not committed yet. */
        WAIT,
        REJECT
    }

    private final String byPredecessor;
    private String announced = "";
    private int groupSize = 1;
    private int started;
    private long startMillis = -1;

    InheritedWork(BatchOutcome.Head committed) {
        this.byPredecessor = timerIn(committed);
    }

    /** In a stored head, the announcement of open requests can come first. */
    private static String timerIn(BatchOutcome.Head head) {
        return head.running().substring(head.running().startsWith("R") ? REQUEST_ID_CHARS : 0);
    }

    private static boolean covers(String announcement, PendingWork timer) {
        return timer.id.compareTo(announcement) <= 0;
    }

    /** Takes the first time of this leadership as its start. */
    void timeIs(long nowMillis) {
        startMillis = startMillis < 0 ? nowMillis : startMillis;
    }

    /** Continues with the announcement of a committed head. */
    void resetTo(BatchOutcome.Head committed) {
        announced = timerIn(committed);
    }

    /** Ends the announcement unless it covers the first timer. */
    void trim(@Nullable PendingWork first) {
        announced = first != null && covers(announced, first) ? announced : "";
    }

    /** Returns the announcement for the head of the next outcome. */
    String running() {
        return announced;
    }

    /** Returns whether the previous leader has announced the first timer. */
    boolean wasRunning() {
        return !announced.isEmpty() && announced.equals(byPredecessor);
    }

    /** Returns the due time of the last timer that the previous leader has announced, or 0. */
    long announcedMillis() {
        return wasRunning() ? RowMap.numberOf(announced.substring(1)) : 0;
    }

    Clearance clearanceOf(PendingWork first, ObjectVersion committed) {
        if (wasRunning()) {
            return Clearance.REJECT;
        } else if (!first.isSuspect() && !(first.dueMillis < startMillis && started < MAX_COMMANDS)) {
            return Clearance.RUN;
        } else if (!covers(announced, first)) {
            return Clearance.ANNOUNCE;
        }
        return covers(timerIn(committed.head), first) ? Clearance.RUN : Clearance.WAIT;
    }

    /** Announces the group that starts with this timer. A suspect timer is alone, so that it harms no other. */
    void announce(PendingWork first, TableSet data) {
        SharedTree<byte[]> open = data.table(TimerRows.BY_TIME).rows();
        int start = open.countBelow(first.id.substring(1));
        int left = open.countBelow(RowMap.keyOf(startMillis)) - start;
        groupSize = Math.max(groupSize, Math.min(MAX_GROUP_COMMANDS, (left + GROUPS - 1) / GROUPS));
        announced = first.id;
        for (int i = 1; i < Math.min(left, groupSize) && !first.isSuspect(); i++) {
            PendingWork next =
                    PendingWork.timerAt(data, requireNonNull(open.at(start + i)).getKey());
            if (next.isSuspect()) {
                break;
            }
            announced = next.id;
        }
    }

    /** Counts a command that starts. */
    void count(PendingWork work) {
        started = Math.min(MAX_COMMANDS, started + (work.number == 0 ? 1 : 0));
    }
}
