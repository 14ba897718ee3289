package io.jangada.spring;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.objects.Replicated;
import java.io.IOException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;

/** Starts a {@link Replicated} object for the builder bean of an application, and makes its node a bean. */
@AutoConfiguration(before = JangadaAutoConfiguration.class)
@ConditionalOnClass(Replicated.class)
@ConditionalOnProperty(name = "jangada.enabled", havingValue = "true", matchIfMissing = true)
final class ObjectAutoConfiguration {
    /** Runs while all other beans do. Outside that time, Spring drops the events that a listener publishes. */
    static final class EventPhase implements SmartLifecycle {
        private volatile boolean running;

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Bean
    EventPhase jangadaEventPhase() {
        return new EventPhase();
    }

    @Bean
    @ConditionalOnBean(Replicated.Builder.class)
    @ConditionalOnMissingBean(Replicated.class)
    <S> Replicated<S> jangadaObject(
            Replicated.Builder<S> builder,
            JangadaProperties properties,
            GroupProperties listed,
            ObjectProvider<JangadaCustomizer> customizers,
            EventPhase phase,
            BeanFactory beans)
            throws IOException {
        return builder.deliverEventsWhile(phase::isRunning)
                .node(node -> {
                    new BuilderSettings(properties, listed, beans).applyTo(node);
                    customizers.orderedStream().forEach(customizer -> customizer.customize(node));
                })
                .start();
    }

    @Bean
    @ConditionalOnSingleCandidate(Replicated.class)
    ObjectMeters jangadaObjectMetrics(Replicated<?> object) {
        return new ObjectMeters(object);
    }

    /** The object closes its node. */
    @Bean(destroyMethod = "")
    @ConditionalOnSingleCandidate(Replicated.class)
    @ConditionalOnMissingBean({RaftNode.class, StateMachine.class})
    RaftNode<?> jangadaObjectNode(Replicated<?> object) {
        return object.node();
    }
}
