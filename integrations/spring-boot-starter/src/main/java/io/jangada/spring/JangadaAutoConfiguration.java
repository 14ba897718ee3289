package io.jangada.spring;

import io.jangada.HostBuilder;
import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.micrometer.HostMetrics;
import io.jangada.micrometer.JangadaMetrics;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Starts a {@link RaftNode} for the {@link StateMachine} bean of an application, with the properties {@code jangada.*}.
 * Adds metrics and a graceful shutdown, also to a node that the application defines. For a {@link StateMachineFactory}
 * bean, it starts a {@link RaftHost} instead.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
public final class JangadaAutoConfiguration {

    JangadaAutoConfiguration() {}

    /** Binds the properties, whose class is not part of the API. */
    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties({JangadaProperties.class, GroupProperties.class})
    static final class Binding {}

    @Bean
    static BeanFactoryPostProcessor jangadaPropertyNames(ConfigurableEnvironment environment) {
        return beans -> {
            new PropertyNames(environment).check();
            new UnusedProperties(Binder.get(environment), beans).check();
        };
    }

    /** The other members need this one, even if no bean does. */
    @Bean
    static LazyInitializationExcludeFilter jangadaEagerBeans() {
        return LazyInitializationExcludeFilter.forBeanTypes(RaftNode.class, RaftHost.class);
    }

    /** Spring closes the node after the beans that use it, and before the state machine. */
    @Bean
    @ConditionalOnBean(StateMachine.class)
    @ConditionalOnMissingBean({RaftNode.class, StateMachineFactory.class})
    <R> RaftNode<R> jangadaNode(
            StateMachine<R> replicated,
            JangadaProperties properties,
            GroupProperties listed,
            ObjectProvider<JangadaCustomizer> customizers,
            BeanFactory beans)
            throws IOException {
        Jangada<R> builder = Jangada.builder(replicated);
        new BuilderSettings(properties, listed, beans).applyTo(builder);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.start();
    }

    /** Closing the host drains it. */
    @Bean
    @ConditionalOnBean(StateMachineFactory.class)
    @ConditionalOnMissingBean(RaftHost.class)
    RaftHost jangadaHost(
            StateMachineFactory<?> machines,
            JangadaProperties properties,
            GroupProperties listed,
            ObjectProvider<JangadaCustomizer> customizers,
            BeanFactory beans)
            throws IOException {
        BuilderSettings settings = new BuilderSettings(properties, listed, beans);
        List<JangadaCustomizer> changes = customizers.orderedStream().toList();
        HostBuilder builder = RaftHost.builder().stateMachines(machines, (group, node) -> {
            settings.applyToGroup(node);
            changes.forEach(customizer -> customizer.customize(node));
        });
        settings.applyTo(builder);
        return builder.start();
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftHost.class)
    @ConditionalOnMissingBean
    HostMetrics jangadaHostMetrics(RaftHost host) {
        return new HostMetrics(host::status);
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftNode.class)
    NodeHealth.Source jangadaNodeHealth(RaftNode<?> node) {
        return () -> NodeHealth.of(node.status());
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftHost.class)
    @ConditionalOnMissingBean(RaftNode.class)
    NodeHealth.Source jangadaHostHealth(RaftHost host) {
        return () -> NodeHealth.of(host);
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

    @Bean
    @ConditionalOnSingleCandidate(RaftNode.class)
    @ConditionalOnProperty(NodeLiveness.PROPERTY)
    NodeLiveness jangadaLiveness(RaftNode<?> node) {
        return new NodeLiveness(CompletableFuture.completedFuture(node));
    }
}
