/** The key-value server inside a Java program or test. Start with {@link io.jangada.embedded.EmbeddedJangada}. */
module io.jangada.embedded {
    requires io.jangada.server;
    requires static org.jspecify;
    requires static transitive org.junit.jupiter.api;

    exports io.jangada.embedded;
    exports io.jangada.embedded.junit;
}
