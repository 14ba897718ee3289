package io.jangada.testkit.sim.store;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.world.Counts;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A log that reports writes and syncs to the checkers. */
public final class ObservedStorage implements Storage {
    private final NodeId node;
    private final Storage storage;
    private final SafetyChecks checks;
    private final Counts stats;
    private final Pause pause;
    private final Consumer<Boolean> afterSync;
    private boolean hasUnsyncedBatches;
    private long unreadableIndex;

    /** @param afterSync gets whether a completed sync had only a checkpoint */
    public ObservedStorage(NodeId node, Storage storage, Pause pause, Consumer<Boolean> afterSync, SimWorld world) {
        this.afterSync = afterSync;
        this.node = node;
        this.pause = pause;
        this.storage = storage;
        this.checks = world.checks();
        this.stats = world.stats();
    }

    @Override
    public LogState recovered() {
        return storage.recovered();
    }

    @Override
    public void write(WriteBatch batch) throws IOException {
        try {
            storage.write(batch);
        } catch (DiskFullException e) {
            stats.deed(Deed.WAITED_FOR_SPACE);
            stats.host(HostEvent.WAITED_FOR_SPACE, storage.sharesSync() ? 1 : 0);
            throw e;
        } catch (IOException | RuntimeException e) {
            // A part of the batch may be on the disk.
            observe(batch);
            throw e;
        }
        observe(batch);
    }

    private void observe(WriteBatch batch) {
        checks.writes(node, batch);
        LogBase base = batch.base();
        if (base != null) {
            stats.deed(base.reset() ? Deed.LOG_RESET : Deed.COMPACTION);
        }
        hasUnsyncedBatches = true;
    }

    @Override
    public boolean writeCheckpoint(long commitIndex) throws IOException {
        boolean written = storage.writeCheckpoint(commitIndex);
        if (written) {
            checks.writesCheckpoint(node);
        }
        return written;
    }

    @Override
    public long recoveredCommitIndex() {
        return storage.recoveredCommitIndex();
    }

    @Override
    public void sync() throws IOException {
        pause.beforeSync();
        storage.sync();
        checks.synced(node);
        afterSync.accept(!hasUnsyncedBatches);
        hasUnsyncedBatches = false;
    }

    @Override
    public List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws IOException {
        List<Entry> entries = storage.read(fromIndex, toIndex, maxBytes);
        if (fromIndex <= unreadableIndex && unreadableIndex < fromIndex + entries.size()) {
            throw new IOException("entry " + unreadableIndex + " is damaged");
        }
        return entries;
    }

    /** Lets each read of this entry fail until the next start. */
    public void makeUnreadable(long index) {
        unreadableIndex = index;
    }

    @Override
    public boolean sharesSync() {
        return storage.sharesSync();
    }

    @Override
    public StorageSpace space() {
        return storage.space();
    }

    @Override
    public void close() throws IOException {
        storage.close();
    }
}
