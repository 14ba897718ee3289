/** Durable state machines on RocksDB. See {@link io.jangada.rocksdb.RocksStore}. */
module io.jangada.rocksdb {
    requires transitive io.jangada.api;
    requires transitive io.jangada.session;
    requires io.jangada.storage;
    requires static transitive org.jspecify;
    requires rocksdbjni;

    exports io.jangada.rocksdb;
}
