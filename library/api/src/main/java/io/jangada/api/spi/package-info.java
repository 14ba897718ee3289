/**
 * The interfaces through which a node uses disk, network and clock. The other modules implement them; you can provide
 * your own implementations.
 */
@NullMarked
package io.jangada.api.spi;

import org.jspecify.annotations.NullMarked;
