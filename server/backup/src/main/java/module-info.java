/** The archive of the key-value server: full backups and every change in between. */
module io.jangada.backup {
    requires transitive io.jangada.backup.scheduled;
    requires transitive io.jangada.kv;
    requires static transitive org.jspecify;
    requires io.jangada.storage;
    requires org.slf4j;
    // jangada-embedded has no archive, and omits these libraries.
    requires static com.exceptionfactory.jagged;
    requires static com.exceptionfactory.jagged.framework;
    requires static com.exceptionfactory.jagged.x25519;
    requires static com.github.luben.zstd_jni;

    exports io.jangada.backup.format to
            io.jangada.server;
    exports io.jangada.backup.read to
            io.jangada.server;
    exports io.jangada.backup.write to
            io.jangada.server;
}
