/** The library: nodes with storage and transport, and client sessions. Start with {@link io.jangada.Jangada}. */
module io.jangada {
    requires transitive io.jangada.api;
    requires static transitive org.jspecify;
    requires transitive io.jangada.node;
    requires transitive io.jangada.session;
    requires transitive io.jangada.storage;
    requires transitive io.jangada.transport;
    requires org.slf4j;

    exports io.jangada;
}
