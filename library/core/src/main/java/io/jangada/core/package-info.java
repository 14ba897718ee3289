/**
 * The status of the protocol on one node.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link RaftStatus}.
 */
@NullMarked
package io.jangada.core;

import org.jspecify.annotations.NullMarked;
