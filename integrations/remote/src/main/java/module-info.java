/** Commands and reads for programs outside a group. See {@link io.jangada.remote.RemoteClient}. */
module io.jangada.remote {
    requires transitive io.jangada.api;
    requires transitive io.jangada.session;
    requires io.jangada.transport;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports io.jangada.remote;
}
