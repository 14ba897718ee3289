package io.jangada.spring;

import io.jangada.Jangada;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.micrometer.JangadaMetrics;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Starts a {@link RaftNode} for the {@link StateMachine} bean of an application, with the properties {@code jangada.*}.
 * Adds metrics and a graceful shutdown, also to a node that the application defines.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
public final class JangadaAutoConfiguration {

    JangadaAutoConfiguration() {}

    /** Binds the properties, whose class is not part of the API. */
    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(JangadaProperties.class)
    static final class Binding {}

    /** Spring closes the node after the beans that use it, and before the state machine. */
    @Bean
    @ConditionalOnBean(StateMachine.class)
    @ConditionalOnMissingBean(RaftNode.class)
    <R> RaftNode<R> jangadaNode(
            StateMachine<R> replicated, JangadaProperties properties, ObjectProvider<JangadaCustomizer> customizers)
            throws IOException {
        Jangada<R> builder = Jangada.builder(replicated);
        new BuilderSettings(properties, builder).apply();
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.start();
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftNode.class)
    GracefulShutdown jangadaShutdown(RaftNode<?> node, JangadaProperties properties) {
        return new GracefulShutdown(node, properties.shutdownTimeout());
    }

    /** The node measures nothing until Spring Boot binds this bean to a registry. */
    @Bean
    @ConditionalOnSingleCandidate(RaftNode.class)
    @ConditionalOnMissingBean
    JangadaMetrics jangadaMetrics(RaftNode<?> node) {
        return new JangadaMetrics(node);
    }
}
