/** Log compaction, and the transfer of snapshots to followers that need removed entries (§7). */
@NullMarked
package io.jangada.core.snapshot;

import org.jspecify.annotations.NullMarked;
