package io.jangada.objects.outcome;

/**
 * The commands that were open when a leadership began. One of them may have ended the JVM of the previous leader. So
 * the runner commits the id of each before it runs it, and the next leader rejects the command with that id.
 */
final class InheritedWork {
    static final String REASON = "Two leaders have stopped while it was open, the second while running it."
            + " Make sure that it does not end the JVM, and send it again";

    /** Each costs a commit, and the previous leader has run the commands in the same order. */
    private static final int MAX_COMMANDS = 1_024;

    private final String lastRunning;
    private final long lastRequest;
    private long startMillis = -1;
    private int left = MAX_COMMANDS;

    InheritedWork(OutcomeMachine machine, long term) {
        this.lastRunning = machine.version().head.running();
        this.lastRequest = machine.lastRequestBefore(term);
    }

    /** Takes the first time of this leadership as its start. */
    void timeIs(long nowMillis) {
        startMillis = startMillis < 0 ? nowMillis : startMillis;
    }

    boolean wasRunning(PendingWork work) {
        return work.id.equals(lastRunning);
    }

    boolean contains(PendingWork work) {
        return left > 0 && (work.number == 0 ? work.dueMillis < startMillis : work.number <= lastRequest);
    }

    /** Counts a command that starts. */
    void count() {
        left = Math.max(0, left - 1);
    }
}
