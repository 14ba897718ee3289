package io.jangada.node.apply;

import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.node.disk.LogReads;

/** The ports of a node that the {@link Applier} uses. */
public record Stores(Storage storage, SnapshotStore snapshots, Clock clock, LogReads log) {
    public Stores(Storage storage, SnapshotStore snapshots, Clock clock) {
        this(storage, snapshots, clock, new LogReads(storage));
    }
}
