/** The archive of the key-value server: full backups and every change in between. */
module io.jangada.backup {
    requires transitive io.jangada.kv;
    requires static transitive org.jspecify;
    requires io.jangada.storage;
    requires io.jangada.transport;
    requires org.slf4j;
    // jangada-embedded has no archive, and omits these libraries.
    requires static com.exceptionfactory.jagged;
    requires static com.exceptionfactory.jagged.framework;
    requires static com.exceptionfactory.jagged.x25519;
    requires static com.github.luben.zstd_jni;
    requires static software.amazon.awssdk.auth;
    requires static software.amazon.awssdk.awscore;
    requires static software.amazon.awssdk.core;
    requires static software.amazon.awssdk.http;
    requires static software.amazon.awssdk.http.urlconnection;
    requires static software.amazon.awssdk.identity.spi;
    requires static software.amazon.awssdk.profiles;
    requires static software.amazon.awssdk.regions;
    requires static software.amazon.awssdk.services.s3;
    requires static software.amazon.awssdk.utils;

    exports io.jangada.backup.format to
            io.jangada.server;
    exports io.jangada.backup.read to
            io.jangada.server;
    exports io.jangada.backup.store to
            io.jangada.server;
    exports io.jangada.backup.write to
            io.jangada.server;
}
