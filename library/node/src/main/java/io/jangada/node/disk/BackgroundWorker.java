package io.jangada.node.disk;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.NodeEvent;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Mailbox;
import io.jangada.node.thread.SignalledWorker;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the I/O that would block the loop: reads old entries and pieces of snapshots for followers that lag behind, and
 * stores pieces that arrive.
 *
 * <p>The protocol has at most one read for each follower in progress, so the queue stays short.
 */
public final class BackgroundWorker extends SignalledWorker {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundWorker.class);
    private static final byte[] EMPTY = new byte[0];

    private final LogReads log;
    private final SnapshotStore snapshots;
    private final Inbox<?> inbox;
    private final Observers observers;
    private final Meters meters;
    private final Mailbox<Runnable> queue = new Mailbox<>();
    private final AtomicBoolean snapshotUnreadable = new AtomicBoolean();
    private final Mailbox<UnreadableEntryException> unreadable = new Mailbox<>();

    public BackgroundWorker(LogReads log, SnapshotStore snapshots, Inbox<?> inbox, Observers observers, Meters meters) {
        super("background");

        this.log = log;
        this.snapshots = snapshots;
        this.inbox = inbox;
        this.observers = observers;
        this.meters = meters;
    }

    /** Returns whether one of the two next methods has a result. Only for the loop. */
    public boolean hasUnreadable() {
        return snapshotUnreadable.get() || !unreadable.isEmpty();
    }

    /** Returns whether a snapshot could not be read for a follower since the previous call. Thread-safe. */
    public boolean pollUnreadableSnapshot() {
        return snapshotUnreadable.getAndSet(false);
    }

    /** Takes the next entry that could not be read for another member, or returns null. Only for the loop. */
    public @Nullable UnreadableEntryException pollUnreadable() {
        return unreadable.poll();
    }

    /** Reads entries for a follower. If the disk cannot read the first one, the result is empty. */
    public void load(Effects.Load request) {
        submit(() -> {
            try {
                inbox.event(
                        new Event.Loaded(request, read(request.fromIndex(), request.toIndex(), request.maxBytes())));
            } catch (Throwable e) {
                inbox.failed("the log could not be read from entry " + request.fromIndex(), e);
            }
        });
    }

    private List<Entry> read(long fromIndex, long toIndex, int maxBytes) {
        try {
            return log.read(fromIndex, toIndex, maxBytes);
        } catch (UnreadableEntryException e) {
            unreadable.add(e); // The event with the empty result wakes the duties.
            return List.of();
        }
    }

    /**
     * Reads entries for a member whose log is damaged. If this fails, the answer is empty: another member may have the
     * entries, and this node does not need them now.
     */
    public void readForRepair(Effects.RepairRead read) {
        submit(() -> {
            List<Entry> entries = List.of();
            try {
                entries = read(read.request().fromIndex(), read.toIndex(), read.maxBytes());
            } catch (Throwable e) {
                LOG.warn(
                        inGroup("cannot read entry {} for node {}, whose log lacks it"),
                        read.request().fromIndex(),
                        read.request().from(),
                        e);
            }
            inbox.event(new Event.ReadForRepair(read, entries));
        });
    }

    /**
     * Reads a piece of a snapshot for a follower. If this fails, the piece is empty, which means that the snapshot does
     * not exist, and a new one is taken.
     */
    public void readChunk(Effects.ReadChunk request) {
        submit(() -> {
            byte[] chunk = EMPTY;
            try {
                chunk = snapshots.read(request.snapshot(), request.offset(), request.maxBytes());
                long sentBytes = request.offset() + chunk.length;
                meters.each(listener -> listener.snapshotSending(
                        request.peer().value(), sentBytes, request.snapshot().sizeBytes()));
            } catch (Throwable e) {
                LOG.warn(
                        inGroup("cannot read the snapshot at index {} for node {} from offset {}; taking a new one"),
                        request.snapshot().index(),
                        request.peer(),
                        request.offset(),
                        e);
                observers.publish(
                        new NodeEvent.SnapshotFailed(request.snapshot().index(), request.peer(), String.valueOf(e)));
                snapshotUnreadable.set(true);
            }
            inbox.event(new Event.ChunkRead(request, chunk));
        });
    }

    /** Stores a piece of a snapshot from a leader. The pieces are stored in order of arrival. */
    public void stageChunk(SnapshotRequest piece, boolean witness) {
        inbox.memory().hold(piece);
        submit(() -> {
            SnapshotStore.Staged staged;
            try {
                staged = witness ? WitnessSnapshots.stage(snapshots, piece) : snapshots.stage(piece);
            } catch (Throwable e) {
                LOG.warn(inGroup("cannot store a piece of a snapshot from node {}: {}"), piece.from(), piece, e);
                staged = new SnapshotStore.Staged(SnapshotOutcome.REJECTED, 0);
            }
            inbox.memory().release(piece);
            reportStaged(piece, staged);
            inbox.event(new Event.ChunkStaged(piece, staged.outcome(), staged.nextOffset()));
        });
    }

    private void reportStaged(SnapshotRequest piece, SnapshotStore.Staged staged) {
        SnapshotMeta snapshot = piece.snapshot();
        if (staged.outcome() == SnapshotOutcome.REJECTED) {
            observers.publish(new NodeEvent.SnapshotFailed(
                    snapshot.index(), piece.from(), "this node could not store the snapshot; see its log"));
            return;
        }
        meters.each(listener -> listener.snapshotReceiving(staged.nextOffset(), snapshot.sizeBytes()));
        if (staged.outcome() == SnapshotOutcome.INSTALLED) {
            observers.publish(new NodeEvent.SnapshotReceived(piece.from(), snapshot));
        }
    }

    public void submit(Runnable task) {
        queue.add(task);
        wake();
    }

    @Override
    public long runOnce(long nowNanos) {
        for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
            task.run();
        }
        return Long.MAX_VALUE;
    }
}
