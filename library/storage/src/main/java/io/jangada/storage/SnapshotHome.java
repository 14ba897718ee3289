package io.jangada.storage;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.log.SpaceMonitor;
import java.util.function.LongSupplier;

/**
 * The parts of a log that its {@link SnapshotFiles} need.
 *
 * @param folder the identity to which the snapshots are bound. If it is that of a shared log, the disk has no log
 * @param logBase the index before the first entry of the log
 * @param coveredIndex snapshots up to this index need no sync at a start; -1 if the folder always needs one
 */
record SnapshotHome(
        Disk disk, FolderIdentity folder, SpaceMonitor space, LongSupplier random, long logBase, long coveredIndex) {}
