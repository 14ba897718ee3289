/**
 * The entry point of the protocol: {@link io.jangada.core.Raft}.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link RaftStatus}.
 */
@NullMarked
package io.jangada.core;

import org.jspecify.annotations.NullMarked;
