package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.observe.Meters;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports that the log grows while a snapshot is unfinished. Only for the thread of the {@link Applier}. */
final class OverdueSnapshot {
    private static final Logger LOG = LoggerFactory.getLogger(OverdueSnapshot.class);
    private static final long FIRST_WARNING_SECONDS = 10;

    private final SnapshotStore store;
    private final SnapshotWorker writer;
    private final Meters meters;
    /** The index of the first attempt since the newest snapshot; 0 if there is none. */
    private long dueIndex;

    private long checkedAtNanos;
    private long begunAtNanos;
    private long warningSeconds;

    OverdueSnapshot(SnapshotStore store, SnapshotWorker writer, Meters meters) {
        this.store = store;
        this.writer = writer;
        this.meters = meters;
    }

    void begun(long index) {
        dueIndex = dueIndex == 0 || isTaken() ? index : dueIndex;
        begunAtNanos = checkedAtNanos;
        warningSeconds = FIRST_WARNING_SECONDS;
    }

    private boolean isTaken() {
        return store.newest().map(SnapshotMeta::index).orElse(0L) >= dueIndex;
    }

    void check(long appliedIndex, long nowNanos) {
        checkedAtNanos = nowNanos;
        if (dueIndex == 0) {
            return;
        }
        dueIndex = !writer.isBusy() && isTaken() ? 0 : dueIndex;
        long entries = dueIndex == 0 ? 0 : appliedIndex - dueIndex;
        meters.each(listener -> listener.snapshotOverdue(entries));
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - begunAtNanos);
        Thread thread = writer.thread();
        if (seconds >= warningSeconds && thread != null) {
            warningSeconds = 3 * seconds;
            LOG.warn(
                    inGroup("a snapshot has not finished for {} s, and the log has grown by {} entries. Unless the"
                            + " state is large, a method of StateSnapshot or the disk hangs. Stack of thread {}:{}"),
                    seconds,
                    entries,
                    thread.getName(),
                    CallWatchdog.stackOf(thread));
        }
    }
}
