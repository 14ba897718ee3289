/** The keys of a store and their versions, in memory and without values. */
@NullMarked
package io.jangada.kv.index;

import org.jspecify.annotations.NullMarked;
