/**
 * The workers that wait for the disk, so that the loop does not. {@link io.jangada.node.disk.Journal} writes the log,
 * {@link io.jangada.node.disk.SnapshotWorker} writes snapshots, and {@link io.jangada.node.disk.BackgroundWorker} reads
 * and stores data for followers that lag behind.
 */
@NullMarked
package io.jangada.node.disk;

import org.jspecify.annotations.NullMarked;
