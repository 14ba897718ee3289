/**
 * Snapshot files and the state files that snapshots share, as described in {@code docs/internals/formats/snapshot.md}.
 */
@NullMarked
package io.jangada.storage.snapshot;

import org.jspecify.annotations.NullMarked;
