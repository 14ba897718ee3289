/**
 * A running node. {@link io.jangada.node.LocalNode} combines an event loop ({@code NodeLoop}) with four workers: for
 * the log, the state machine, background I/O and snapshots. Each of them runs on a thread of its own, on the shared
 * threads of a {@link io.jangada.node.WorkerPool}, or step by step under a simulator.
 */
@NullMarked
package io.jangada.node;

import org.jspecify.annotations.NullMarked;
