/**
 * The messages between nodes.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.core.message;

import org.jspecify.annotations.NullMarked;
