/**
 * All calls of the state machine. {@link io.jangada.node.apply.Applier} applies committed entries, completes commands,
 * runs reads, and takes and restores snapshots. {@link io.jangada.node.apply.StartState} decides from which entry a
 * node continues after a restart.
 */
@NullMarked
package io.jangada.node.apply;

import org.jspecify.annotations.NullMarked;
