package io.jangada.spring.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.Timing;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The promises of {@code docs/library/spring-boot.md}. */
@Timeout(180)
final class StarterContractTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithState {
        @Bean
        StateMachine<Long> state() {
            return (index, term, command) -> index;
        }
    }

    private final Path folder;

    StarterContractTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(WithState.class)
                .properties("spring.main.banner-mode=off", "jangada-coordination.enabled=false")
                .properties("jangada.id=1", "jangada.members.1=127.0.0.1:0", "jangada.directory=" + folder)
                .properties(properties)
                .run();
    }

    private static Health health(ConfigurableApplicationContext application) {
        return requireNonNull(application
                .getBean("jangadaHealthIndicator", HealthIndicator.class)
                .health());
    }

    @Test
    void thePropertiesReachTheNodeWhichIsUpUntilItIsClosed() throws Exception {
        try (var application = start(
                "jangada.request-timeout=77s",
                "jangada.timing.heartbeat-interval=70ms",
                "jangada.timing.election-timeout=3s",
                "jangada.snapshots.every-entries=500",
                "jangada.snapshots.every-bytes=2MB")) {
            RaftNode<?> node = application.getBean(RaftNode.class);
            assertThat(node.settings().requestTimeout()).isEqualTo(Duration.ofSeconds(77));
            assertThat(node.settings().timing()).isEqualTo(Timing.ofMillis(70, 3_000, 6_000));
            assertThat(node.settings().snapshotEntries()).isEqualTo(500);
            assertThat(node.settings().snapshotBytes()).isEqualTo(2 << 20);
            while (!health(application).getStatus().equals(Status.UP)) {
                Thread.sleep(5);
            }
            node.close();
            assertThat(health(application).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
        }
    }

    @Test
    void aNodeThatWaitsToBeAddedIsDownWithAReason() {
        try (var application = start("jangada.join=true", "jangada.shutdown-timeout=0")) {
            assertThat(health(application).getStatus()).isEqualTo(Status.DOWN);
            assertThat(health(application).getDetails()).containsKey("reason");
        }
    }

    @Test
    void anInvalidPropertyStopsTheStart() {
        assertThatThrownBy(() -> start("jangada.clock-drift-percent=51").close())
                .hasStackTraceContaining("jangada.clock-drift-percent");
    }
}
