/** A node in a Spring Boot application. See {@link io.jangada.spring.JangadaAutoConfiguration}. */
module io.jangada.spring {
    requires transitive io.jangada;
    requires static io.jangada.coordination;
    requires io.jangada.micrometer;
    requires static io.jangada.objects;
    requires static net.javacrumbs.shedlock.core;
    requires static org.jspecify;
    requires org.slf4j;
    requires spring.beans;
    requires spring.boot;
    requires static spring.boot.actuator;
    requires transitive spring.boot.autoconfigure;
    requires static spring.boot.health;
    requires spring.context;
    requires spring.core;
    requires static spring.integration.core;

    exports io.jangada.spring;

    opens io.jangada.spring;
}
