/**
 * The Raft protocol as a pure, deterministic state machine: no threads, clocks, I/O, logging or randomness of its own.
 */
@SuppressWarnings("module") // The node is compiled later.
module io.jangada.core {
    requires static transitive org.jspecify;

    exports io.jangada.core;
    exports io.jangada.core.config;
    exports io.jangada.core.message;
    exports io.jangada.core.model;
    exports io.jangada.core.quorum to
            io.jangada.node;
    exports io.jangada.core.step;
}
