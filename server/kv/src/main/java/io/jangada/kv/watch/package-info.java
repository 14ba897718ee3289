/**
 * Watches: the changes of a store in order, for any number of receivers.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv.watch;

import org.jspecify.annotations.NullMarked;
