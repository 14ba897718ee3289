/** The runtime of a node: an event loop that feeds the protocol core and carries out its effects. */
module io.jangada.node {
    requires transitive io.jangada.api;
    requires static transitive org.jspecify;
    requires jdk.jfr;
    requires org.slf4j;

    exports io.jangada.node;
    exports io.jangada.node.bootstrap to
            io.jangada;
    exports io.jangada.node.thread to
            io.jangada.testkit;
}
