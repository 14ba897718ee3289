/**
 * The interfaces through which a node uses disk, network and clock. The other modules implement them; you can provide
 * your own implementations.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.api.spi;

import org.jspecify.annotations.NullMarked;
