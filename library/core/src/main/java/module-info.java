/**
 * The Raft protocol as a pure, deterministic state machine: no threads, clocks, I/O, logging or randomness of its own.
 */
module io.jangada.core {
    requires static transitive org.jspecify;

    exports io.jangada.core;
    exports io.jangada.core.config;
    exports io.jangada.core.event to
            io.jangada.node;
    exports io.jangada.core.internal to
            io.jangada,
            io.jangada.node;
    exports io.jangada.core.membership to
            io.jangada.admin,
            io.jangada.api,
            io.jangada.backup,
            io.jangada.node,
            io.jangada.server,
            io.jangada.storage,
            io.jangada.transport;
    exports io.jangada.core.message;
    exports io.jangada.core.model;
    exports io.jangada.core.notice to
            io.jangada.node,
            io.jangada.testkit;
    exports io.jangada.core.protocol to
            io.jangada.node;
    exports io.jangada.core.quorum to
            io.jangada.node,
            io.jangada.server;
    exports io.jangada.core.replication to
            io.jangada.node,
            io.jangada.testkit;
    exports io.jangada.core.step;
    exports io.jangada.core.trace to
            io.jangada.testkit;
}
