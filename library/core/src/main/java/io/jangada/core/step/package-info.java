/**
 * The input (events) and the output (effects) of the core.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link TransferOutcome}.
 */
@NullMarked
package io.jangada.core.step;

import org.jspecify.annotations.NullMarked;
