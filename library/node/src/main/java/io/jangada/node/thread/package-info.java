/**
 * The threads that run workers and user code. A {@link io.jangada.node.thread.WorkerRunner} calls one worker, and the
 * {@link io.jangada.node.thread.CallbackExecutor} runs listeners. This package knows nothing of the protocol.
 */
@NullMarked
package io.jangada.node.thread;

import org.jspecify.annotations.NullMarked;
