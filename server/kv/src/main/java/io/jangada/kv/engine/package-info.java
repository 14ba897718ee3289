/**
 * The storage interface of the key-value store and its two implementations: RocksDB on disk and a tree in memory.
 *
 * <p><b>Low-level API.</b> Most programs need nothing in this package.
 */
@NullMarked
package io.jangada.kv.engine;

import org.jspecify.annotations.NullMarked;
