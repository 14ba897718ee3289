package io.jangada.node.apply;

import io.jangada.core.event.Event;
import io.jangada.node.request.Inbox;
import org.jspecify.annotations.Nullable;

/** The command before which the applier waits for a skip, as it tells the duty that asks the others. Thread-safe. */
public final class SkipWait {

    /**
     * One wait.
     *
     * @param searchedTerm the term of the last entry that the applier has searched for the record
     */
    public record Waiting(long index, boolean hasFailed, long searchedTerm, Event append) {}

    private final Inbox<?> inbox;
    private volatile @Nullable Waiting waiting;
    private volatile long wantedIndex;

    public SkipWait(Inbox<?> inbox) {
        this.inbox = inbox;
    }

    /** Returns null unless the applier waits. */
    public @Nullable Waiting current() {
        return waiting;
    }

    /** Records that the applier waits before a command, or that it continues if the index is 0. */
    void waitAt(long index, boolean hasFailed, long searchedTerm, byte[] record) {
        waiting = index == 0 ? null : new Waiting(index, hasFailed, searchedTerm, new Event.AppendRestore(record));
        inbox.wake();
    }

    /** Returns whether a majority has waited before this command, so that it has not been skipped yet. */
    public boolean isWantedByMajority(long index) {
        return wantedIndex == index;
    }

    public void wantedByMajority(long index) {
        wantedIndex = index;
    }
}
