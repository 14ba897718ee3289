package io.jangada.spring;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Replaces {@code ConditionalOnEnabledHealthIndicator}, whose package differs between Spring Boot 3 and 4. */
final class IndicatorEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Environment properties = context.getEnvironment();
        boolean byDefault = properties.getProperty("management.health.defaults.enabled", Boolean.class, true);
        return properties.getProperty("management.health.jangada.enabled", Boolean.class, byDefault);
    }
}
