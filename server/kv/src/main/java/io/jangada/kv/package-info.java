/**
 * The key-value store. Start with {@code KeyValueStore}.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv;

import org.jspecify.annotations.NullMarked;
