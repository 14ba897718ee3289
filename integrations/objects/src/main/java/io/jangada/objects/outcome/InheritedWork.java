package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * The commands that may have ended the JVM of an earlier leader: those that were open when this leadership began, and
 * suspect timers. The runner commits an announcement before it runs them, and the next leader rejects the announced
 * commands that are still open. So the second leader that such a command stops is the last.
 *
 * <p>Each announcement costs a commit, so it covers a group of commands. It stays in the head of each outcome until
 * these have ended.
 */
final class InheritedWork {
    static final String REASON = "Two leaders have stopped while it was open, the second while running it or a command"
            + " next to it. Make sure that it does not end the JVM, and send it again";

    /** The previous leader has run each kind in the same order, and fewer than this many beyond its last commit. */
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

    /** The requests or the timers. An announcement is the id of the last command that it covers, or empty. */
    private static final class Kind {
        String byPredecessor = "";
        String announced = "";
        int groupSize = 1;
        int started;

        /** Ends the announcement unless it covers the first open command. */
        void trim(@Nullable PendingWork first) {
            announced = first != null && covers(announced, first) ? announced : "";
        }

        boolean accuses() {
            return !announced.isEmpty() && announced.equals(byPredecessor);
        }
    }

    private final Kind requests = new Kind();
    private final Kind timers = new Kind();
    private final long lastRequest;
    private long startMillis = -1;

    InheritedWork(OutcomeMachine machine, long term) {
        String running = machine.version().head.running();
        this.requests.byPredecessor = requestIn(running);
        this.timers.byPredecessor = timerIn(running);
        this.lastRequest = machine.lastRequestBefore(term);
    }

    private static String requestIn(String running) {
        return running.startsWith("R") ? running.substring(0, REQUEST_ID_CHARS) : "";
    }

    private static String timerIn(String running) {
        return running.substring(requestIn(running).length());
    }

    private static boolean covers(String announced, PendingWork work) {
        return work.id.compareTo(announced) <= 0;
    }

    /** Returns whether the announcements in a head cover this command. */
    private static boolean isIn(String running, PendingWork work) {
        return covers(work.number == 0 ? timerIn(running) : requestIn(running), work);
    }

    private Kind kindOf(PendingWork work) {
        return work.number == 0 ? timers : requests;
    }

    /** Takes the first time of this leadership as its start. */
    void timeIs(long nowMillis) {
        startMillis = startMillis < 0 ? nowMillis : startMillis;
    }

    /** Continues with the announcements of a committed head. */
    void resetTo(String running) {
        requests.announced = requestIn(running);
        timers.announced = timerIn(running);
    }

    /** Ends the announcements that cover neither the first open request nor the first timer. */
    void trim(@Nullable PendingWork request, @Nullable PendingWork timer) {
        requests.trim(request);
        timers.trim(timer);
    }

    /** Returns the announcements for the head of the next outcome. */
    String running() {
        return requests.announced.concat(timers.announced);
    }

    /** Returns whether the previous leader has announced this command, which is the first of its kind. */
    boolean wasRunning(@Nullable PendingWork work) {
        return work != null && kindOf(work).accuses();
    }

    /** Returns the due time of the last timer that the previous leader has announced, or 0. */
    long announcedMillis() {
        return timers.accuses() ? RowMap.numberOf(timers.announced.substring(1)) : 0;
    }

    Clearance clearanceOf(PendingWork work, ObjectVersion committed) {
        boolean isOld = work.number == 0 ? work.dueMillis < startMillis : work.number <= lastRequest;
        if (wasRunning(work)) {
            return Clearance.REJECT;
        } else if (!work.isSuspect() && !(isOld && kindOf(work).started < MAX_COMMANDS)) {
            return Clearance.RUN;
        } else if (!isIn(running(), work)) {
            return Clearance.ANNOUNCE;
        }
        return isIn(committed.head.running(), work) ? Clearance.RUN : Clearance.WAIT;
    }

    /** Announces the group that starts with this command. A suspect timer is alone, so that it harms no other. */
    void announce(PendingWork first, ObjectVersion committed, TableSet data) {
        Kind kind = kindOf(first);
        SharedTree<byte[]> open = (kind == timers ? data.table(TimerRows.BY_TIME) : committed.requests.map()).rows();
        int start = open.countBelow(first.id.substring(1));
        int left = open.countBelow(RowMap.keyOf(kind == timers ? startMillis : lastRequest + 1)) - start;
        kind.groupSize = Math.max(kind.groupSize, Math.min(MAX_GROUP_COMMANDS, (left + GROUPS - 1) / GROUPS));
        kind.announced = first.id;
        for (int i = 1; i < Math.min(left, kind.groupSize) && !first.isSuspect(); i++) {
            String key = requireNonNull(open.at(start + i)).getKey();
            if (kind == timers && PendingWork.timerAt(data, key).isSuspect()) {
                break;
            }
            kind.announced = first.id.charAt(0) + key;
        }
    }

    /** Counts a command that starts. */
    void count(PendingWork work) {
        Kind kind = kindOf(work);
        kind.started = Math.min(MAX_COMMANDS, kind.started + (work.number == PendingWork.HANDED ? 0 : 1));
    }
}
