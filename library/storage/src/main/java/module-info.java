/** The write-ahead log and the snapshots of a node, and the interface through which they access the disk. */
module io.jangada.storage {
    requires transitive io.jangada.api;
    requires jdk.unsupported;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.jangada.storage;
    exports io.jangada.storage.device to
            io.jangada,
            io.jangada.backup,
            io.jangada.backup.scheduled,
            io.jangada.kv,
            io.jangada.rocksdb,
            io.jangada.server,
            io.jangada.testkit;
    exports io.jangada.storage.disk;
    exports io.jangada.storage.file to
            io.jangada;
    exports io.jangada.storage.format to
            io.jangada;
}
