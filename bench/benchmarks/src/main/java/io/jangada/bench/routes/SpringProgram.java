package io.jangada.bench.routes;

import io.jangada.api.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** A Spring Boot application whose only bean is a state machine. The starter, if present, runs a node for it. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
final class SpringProgram {
    @Bean
    SteppedProgram.SizedState state() {
        return new SteppedProgram.SizedState();
    }

    static void run(Path folder, boolean withStarter) throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                SpringProgram.class,
                // The benchmarks have this optional module on their class path.
                "--jangada-coordination.enabled=false",
                "--jangada.directory=" + folder.resolve("node"),
                "--jangada-group.members=" + SteppedProgram.freeAddress())) {
            if (withStarter) {
                SteppedProgram.resize(context.getBean(RaftNode.class), 1);
            }
            SteppedProgram.endStep("started");
        }
        SteppedProgram.endStep("closed");
    }
}
