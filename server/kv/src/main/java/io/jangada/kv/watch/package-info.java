/** Watches: the changes of a store in order, for any number of receivers. */
@NullMarked
package io.jangada.kv.watch;

import org.jspecify.annotations.NullMarked;
