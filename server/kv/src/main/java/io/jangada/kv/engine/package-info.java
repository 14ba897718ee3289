/** The storage interface of the key-value store and its two implementations: RocksDB on disk and a tree in memory. */
@NullMarked
package io.jangada.kv.engine;

import org.jspecify.annotations.NullMarked;
