package app;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import java.net.URI;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application gets a node from the starter. With a web server, it also reports health and metrics. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class Boot {
    @Bean
    StateMachine<String> sizes() {
        return (index, term, command) -> command.length + " bytes";
    }

    public static void main(String[] args) throws Exception {
        try (var application = SpringApplication.run(
                Boot.class,
                "--jangada.id=1",
                "--jangada.members.1=" + Checks.freeAddress(),
                "--jangada.directory=node",
                "--jangada.request-timeout=1m",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoints.web.exposure.include=health,metrics",
                "--management.endpoint.health.show-details=always")) {
            RaftNode<?> node = application.getBean(RaftNode.class);
            Checks.contains(node.propose(new byte[3]).get(), "3 bytes");
            while (!node.status().ready()) {
                Thread.sleep(10);
            }
            if (Boolean.getBoolean("actuator")) {
                int port = application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
                URI actuator = URI.create("http://127.0.0.1:" + port + "/actuator/");
                String health = Checks.get(actuator.resolve("health/jangada"));
                Checks.contains(health, "\"status\":\"UP\"");
                Checks.contains(health, "\"role\":\"LEADER\"");
                Checks.contains(Checks.get(actuator.resolve("metrics")), "jangada.commands.batch");
            }
        }
    }
}
