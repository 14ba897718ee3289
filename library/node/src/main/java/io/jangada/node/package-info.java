/**
 * A running node. {@link io.jangada.node.LocalNode} combines an event loop ({@code NodeLoop}) with four workers: for
 * the log, the state machine, background I/O and snapshots. Each of them runs on a thread of its own, on the shared
 * threads of a {@link io.jangada.node.WorkerPool}, or step by step under a simulator.
 *
 * <p>The packages below this one are not exported. Each may use only those that follow it: {@code host}, {@code loop},
 * {@code apply}, {@code disk}, {@code request}, and then {@code observe} and {@code thread}.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link SnapshotPolicy} and {@link WorkerPool}.
 */
@NullMarked
package io.jangada.node;

import org.jspecify.annotations.NullMarked;
