/** Test tools for Raft: simulated disks, networks and clocks, and checkers of safety rules. */
module io.jangada.testkit {
    requires io.jangada;
    requires transitive io.jangada.api;
    requires transitive io.jangada.core;
    requires transitive io.jangada.node;
    requires transitive io.jangada.storage;
    requires transitive io.jangada.session;
    requires transitive io.jangada.transport;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.jangada.testkit.cluster;
    exports io.jangada.testkit.conformance;
    exports io.jangada.testkit.machine;
}
