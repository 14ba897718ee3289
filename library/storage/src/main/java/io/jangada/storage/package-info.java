/**
 * The write-ahead log and the snapshots of a node on disk. Start with {@link io.jangada.storage.SegmentedLog} and
 * {@link io.jangada.storage.SnapshotFiles}.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link NodeFolder} and {@link ForcedMembership}.
 */
@NullMarked
package io.jangada.storage;

import org.jspecify.annotations.NullMarked;
