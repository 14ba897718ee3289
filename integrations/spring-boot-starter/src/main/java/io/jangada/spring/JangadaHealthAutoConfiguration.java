package io.jangada.spring;

import io.jangada.api.RaftNode;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code jangada} if the application has a node and the health module of Spring Boot. */
@AutoConfiguration(after = JangadaAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBooleanProperty(name = "jangada.enabled", matchIfMissing = true)
@ConditionalOnSingleCandidate(RaftNode.class)
public final class JangadaHealthAutoConfiguration {

    JangadaHealthAutoConfiguration() {}

    @Bean
    @ConditionalOnEnabledHealthIndicator("jangada")
    @ConditionalOnMissingBean(name = "jangadaHealthIndicator")
    HealthIndicator jangadaHealthIndicator(RaftNode<?> node) {
        return () -> NodeHealth.of(node.status());
    }
}
