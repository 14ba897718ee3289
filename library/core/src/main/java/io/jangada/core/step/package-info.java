/**
 * The results of the core that stores and users see.
 *
 * <p><b>Low-level API.</b> Most programs need only {@link TransferOutcome}.
 */
@NullMarked
package io.jangada.core.step;

import org.jspecify.annotations.NullMarked;
