/** The peer protocol over TCP: frames, handshakes and connections. */
module io.jangada.transport {
    requires transitive io.jangada.api;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    // Only for CertificateName. The modules that use that class require it.
    requires static java.naming;
    requires static org.jspecify;
    requires org.slf4j;

    exports io.jangada.transport;
    exports io.jangada.transport.address to
            io.jangada,
            io.jangada.admin,
            io.jangada.remote,
            io.jangada.server;
    exports io.jangada.transport.netty to
            io.jangada.remote;
    exports io.jangada.transport.tls to
            io.jangada.admin,
            io.jangada.backup.scheduled,
            io.jangada.remote,
            io.jangada.server;
    exports io.jangada.transport.wire to
            io.jangada;
    exports io.jangada.transport.x509 to
            io.jangada.server;
}
