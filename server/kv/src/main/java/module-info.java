/**
 * The key-value state machine: a multi-version store with transactions, leases and watches. It does not use the
 * network.
 */
module io.jangada.kv {
    requires transitive io.jangada.api;
    requires static transitive org.jspecify;
    requires com.github.benmanes.caffeine;
    requires io.jangada.storage;
    requires org.pcollections;
    requires org.slf4j;
    requires rocksdbjni;

    exports io.jangada.kv to
            io.jangada.backup,
            io.jangada.server;
    exports io.jangada.kv.auth to
            io.jangada.server;
    exports io.jangada.kv.engine to
            io.jangada.server;
    exports io.jangada.kv.lease to
            io.jangada.server;
    exports io.jangada.kv.model to
            io.jangada.backup,
            io.jangada.server;
    exports io.jangada.kv.watch to
            io.jangada.backup,
            io.jangada.server;
    // The server converts the stream of a state from and to the files of etcd.
    exports io.jangada.kv.encoding to
            io.jangada.server;
    exports io.jangada.kv.index to
            io.jangada.server;
    exports io.jangada.kv.mvcc to
            io.jangada.server;
}
