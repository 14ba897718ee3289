/** Locks, elections and singleton jobs. Start with {@link io.jangada.coordination.Coordination}. */
module io.jangada.coordination {
    requires transitive io.jangada;
    requires static transitive io.jangada.micrometer;
    requires transitive io.jangada.remote;
    requires static transitive org.jspecify;
    requires static transitive org.junit.jupiter.api;
    requires org.slf4j;

    exports io.jangada.coordination;
}
