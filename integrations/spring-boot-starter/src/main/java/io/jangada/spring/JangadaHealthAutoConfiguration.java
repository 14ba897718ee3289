package io.jangada.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Adds the health indicator {@code jangada} if the application has a node or host, and the health classes of Spring
 * Boot.
 */
@AutoConfiguration(after = JangadaAutoConfiguration.class)
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
@ConditionalOnSingleCandidate(type = "io.jangada.spring.NodeHealth$Source")
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("jangada")
final class JangadaHealthAutoConfiguration {
    private static final String BEAN = "jangadaHealthIndicator";

    JangadaHealthAutoConfiguration() {}

    @Bean(BEAN)
    @ConditionalOnMissingBean(name = BEAN)
    HealthIndicator indicator(NodeHealth.Source source) {
        return indicatorOf(source);
    }

    static HealthIndicator indicatorOf(NodeHealth.Source source) {
        return () -> {
            NodeHealth health = source.current();
            return Health.status(health.status()).withDetails(health.details()).build();
        };
    }
}
