/** Locks, elections and singleton jobs. Start with {@link io.jangada.coordination.Coordination}. */
module io.jangada.coordination {
    requires transitive io.jangada;
    requires transitive io.jangada.remote;
    requires static transitive org.jspecify;
    requires static org.junit.jupiter.api;
    requires org.slf4j;

    exports io.jangada.coordination;
}
