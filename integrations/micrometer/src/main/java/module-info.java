/** The metrics of a node as meters of Micrometer. See {@link io.jangada.micrometer.JangadaMetrics}. */
module io.jangada.micrometer {
    requires transitive io.jangada.api;
    requires transitive micrometer.core;
    requires static transitive org.jspecify;

    exports io.jangada.micrometer;
}
