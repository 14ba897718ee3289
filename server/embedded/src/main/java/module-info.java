/** The key-value server inside a Java program or test. Start with {@link io.jangada.embedded.EmbeddedJangada}. */
module io.jangada.embedded {
    // The published jar contains a private copy of the server and its libraries, which need the next modules.
    requires static io.jangada.server;
    requires java.logging;
    requires java.management;
    requires java.naming;
    requires static java.sql;
    requires jdk.jfr;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.slf4j;
    requires rocksdbjni;
    requires static org.jspecify;
    requires static transitive org.junit.jupiter.api;

    exports io.jangada.embedded;
    exports io.jangada.embedded.junit;
}
