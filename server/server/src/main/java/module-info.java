/** The key-value server that speaks the etcd v3 API. */
module io.jangada.server {
    requires com.google.gson;
    requires com.google.protobuf;
    requires com.google.protobuf.util;
    requires info.picocli;
    requires java.naming;
    requires jdk.management;
    requires io.grpc;
    requires io.grpc.netty;
    requires io.grpc.services;
    requires io.grpc.stub;
    requires io.jangada;
    requires io.jangada.backup;
    requires io.jangada.etcd;
    requires io.jangada.kv;
    requires io.jangada.micrometer;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.codec.http2;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires micrometer.core;
    requires micrometer.registry.prometheus;
    requires org.jose4j;
    requires org.slf4j;
    requires org.snakeyaml.engine;
    requires spring.security.crypto;
    // Only the server process logs with Logback. A program with an embedded server chooses its own provider.
    requires static ch.qos.logback.classic;
    requires static ch.qos.logback.core;
    requires static transitive org.jspecify;

    // A program: it exports nothing to users. The module jangada-cli runs on the class path, so it needs no exports.
    exports io.jangada.server.embedded to
            io.jangada.embedded;

    opens io.jangada.server.command to
            info.picocli;
    // The logging configuration names classes of this package.
    opens io.jangada.server.observe to
            ch.qos.logback.core;
}
