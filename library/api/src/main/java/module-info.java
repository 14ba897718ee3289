/**
 * The API of the library: {@link io.jangada.api.RaftNode}, {@link io.jangada.api.StateMachine}, the exceptions, and the
 * interfaces through which a node uses disk, network and clock.
 */
module io.jangada.api {
    requires transitive io.jangada.core;
    requires static transitive org.jspecify;

    exports io.jangada.api;
    exports io.jangada.api.error;
    exports io.jangada.api.internal to
            io.jangada,
            io.jangada.admin,
            io.jangada.backup,
            io.jangada.backup.scheduled,
            io.jangada.kv,
            io.jangada.node,
            io.jangada.objects,
            io.jangada.remote,
            io.jangada.rocksdb,
            io.jangada.server,
            io.jangada.session,
            io.jangada.spring,
            io.jangada.storage,
            io.jangada.testkit,
            io.jangada.transport;
    exports io.jangada.api.spi;
}
