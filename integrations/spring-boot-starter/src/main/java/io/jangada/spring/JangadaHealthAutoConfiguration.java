package io.jangada.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/**
 * Adds the health indicator {@code jangada} if the application has a node or host, and the health classes of Spring
 * Boot.
 */
@AutoConfiguration(after = JangadaAutoConfiguration.class)
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
@ConditionalOnSingleCandidate(type = "io.jangada.spring.NodeHealth$Source")
final class JangadaHealthAutoConfiguration {
    private static final String BEAN = "jangadaHealthIndicator";
    static final String BOOT_3 = "org.springframework.boot.actuate.health.HealthIndicator";
    static final String BOOT_4 = "org.springframework.boot.health.contributor.HealthIndicator";

    JangadaHealthAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = BOOT_4)
    @Conditional(IndicatorEnabled.class)
    static final class Boot4Indicator {
        @Bean(BEAN)
        @ConditionalOnMissingBean(name = BEAN)
        HealthIndicator indicator(NodeHealth.Source source) {
            return of(source);
        }

        static HealthIndicator of(NodeHealth.Source source) {
            return () -> {
                NodeHealth health = source.current();
                return Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = BOOT_3)
    @Conditional(IndicatorEnabled.class)
    @ConditionalOnMissingClass(BOOT_4)
    static final class Boot3Indicator {
        @Bean(BEAN)
        @ConditionalOnMissingBean(name = BEAN)
        org.springframework.boot.actuate.health.HealthIndicator indicator(NodeHealth.Source source) {
            return of(source);
        }

        static org.springframework.boot.actuate.health.HealthIndicator of(NodeHealth.Source source) {
            return () -> {
                NodeHealth health = source.current();
                return org.springframework.boot.actuate.health.Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }
}
