package io.jangada.node;

import java.util.List;

/** The workers of a node other than its loop, and the monitor to which they and the loop report. */
record Workers<R>(
        Journal journal, Applier<R> applier, BackgroundWorker background, SnapshotWriter snapshots, Monitor monitor) {
    List<Worker> all() {
        return List.of(journal, applier, background, snapshots);
    }
}
