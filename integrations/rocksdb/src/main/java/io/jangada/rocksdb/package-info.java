/** Durable state machines on RocksDB. Start with {@link io.jangada.rocksdb.RocksStore}. */
@NullMarked
package io.jangada.rocksdb;

import org.jspecify.annotations.NullMarked;
