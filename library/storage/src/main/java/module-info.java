/** The write-ahead log and the snapshots of a node, and the interface through which they access the disk. */
module io.jangada.storage {
    requires transitive io.jangada.api;
    requires jdk.unsupported;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.jangada.storage;
    exports io.jangada.storage.disk;
}
