package io.jangada.spring;

import static io.jangada.spring.BuilderSettings.nonBlank;

import io.jangada.MemberList;
import io.jangada.coordination.ClaimInfo;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationBuilder;
import io.jangada.coordination.CoordinationStatus;
import io.jangada.coordination.Election;
import io.jangada.coordination.FencedLock;
import io.jangada.remote.RemoteTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * Starts a {@link Coordination} if {@code jangada-coordination} is on the class path, and adds the adapters for the
 * frameworks that are there too. Each bean yields to one of the application.
 */
@AutoConfiguration(after = JangadaAutoConfiguration.class)
@ConditionalOnClass(name = "io.jangada.coordination.Coordination")
@ConditionalOnProperty(
        name = {"jangada.enabled", "jangada-coordination.enabled"},
        havingValue = "true",
        matchIfMissing = true)
@EnableConfigurationProperties(CoordinationProperties.class)
final class CoordinationAutoConfiguration {
    private static final String PREFIX = CoordinationProperties.PREFIX;
    private static final String INDICATOR = "jangadaCoordinationHealthIndicator";
    private static final String LOCK_REGISTRY = "org.springframework.integration.support.locks.LockRegistry";

    @Bean
    @ConditionalOnMissingBean
    Coordination jangadaCoordination(
            CoordinationProperties own,
            JangadaProperties properties,
            GroupProperties listed,
            ObjectProvider<JangadaCustomizer> customizers,
            BeanFactory beans)
            throws IOException {

        CoordinationBuilder builder = Coordination.builder();
        BuilderSettings.set(PREFIX + ".instance-name", own.instanceName(), builder::instanceName);
        BuilderSettings.set(PREFIX + ".time-to-live", own.timeToLive(), builder::timeToLive);
        BuilderSettings.set(PREFIX + ".request-timeout", own.requestTimeout(), builder::requestTimeout);
        BuilderSettings.set(PREFIX + ".grace-period", own.gracePeriod(), builder::gracePeriod);
        BuilderSettings.set(PREFIX + ".new-group-wait", own.newGroupWait(), builder::newGroupWait);
        BuilderSettings.set(PREFIX + ".client-tls", own.clientTls(), files -> builder.clientTls(tls(files, beans)));
        BuilderSettings.set(PREFIX + ".serve-clients", nonBlank(own.serveClients()), builder::serveClients);
        builder.clientPortOffset(own.clientPortOffset());
        if (own.alone()) {
            builder.alone();
        }
        if (!own.connectTo().isEmpty()) {
            builder.connectTo(own.connectTo());
        }
        boolean nodeIsTaken = UnusedProperties.startsNode(beans);
        BuilderSettings settings = new BuilderSettings(properties, listed, beans);
        if (!nodeIsTaken || (!own.alone() && own.clientTls() == null)) {
            settings.protect(builder);
        }
        MemberList list = nodeIsTaken ? null : settings.memberList();
        if (list != null) {
            builder.members(list);
        } else if (own.alone() || !own.connectTo().isEmpty()) {
            return builder.start();
        } else {
            requireMember(properties, nodeIsTaken);
        }
        BuilderSettings.set(
                "directory", nonBlank(properties.directory()), folder -> builder.directory(Path.of(folder)));
        return builder.node(node -> {
                    settings.applyToNode(node);
                    customizers.orderedStream().forEach(customizer -> customizer.customize(node));
                })
                .start();
    }

    private static void requireMember(JangadaProperties properties, boolean nodeIsTaken) {
        if (nodeIsTaken) {
            throw BuilderSettings.invalid(
                    PREFIX + ".connect-to",
                    null,
                    "It is missing, and the node of the application uses jangada.members. Set it, define a Coordination"
                            + " bean with its own port and folder, or set jangada-coordination.enabled=false");
        } else if (properties.id() == null) {
            throw BuilderSettings.invalid(
                    GroupProperties.MEMBERS,
                    null,
                    "It is missing. Set jangada-group.members and jangada.directory for a member,"
                            + " jangada-coordination.connect-to for a remote client, or jangada-coordination.alone=true"
                            + " for development");
        }
    }

    private static RemoteTls tls(CoordinationProperties.ClientTls files, BeanFactory beans) {
        if (files.bundle() != null) {
            boolean hasFiles = files.certificate() != null || files.key() != null || files.authorities() != null;
            return RemoteTls.ofContext(
                    BuilderSettings.bundle(PREFIX + ".client-tls.bundle", files.bundle(), hasFiles, beans), true);
        }
        String remedy = "TLS needs all three files: certificate, key and authorities";
        return RemoteTls.mutual(
                BuilderSettings.path(PREFIX + ".client-tls.certificate", files.certificate(), remedy),
                BuilderSettings.path(PREFIX + ".client-tls.key", files.key(), remedy),
                BuilderSettings.path(PREFIX + ".client-tls.authorities", files.authorities(), remedy));
    }

    /** A member must vote and a job must run, even if no bean needs them. */
    @Bean
    static LazyInitializationExcludeFilter jangadaCoordinationEagerBeans() {
        return LazyInitializationExcludeFilter.forBeanTypes(Coordination.class, Election.class);
    }

    /** Makes Spring close the executors first. Their tasks use locks without a dependency that Spring can see. */
    @Bean
    ApplicationListener<ContextClosedEvent> jangadaCloseOrder(ConfigurableListableBeanFactory beans) {
        return closed -> Stream.of(Executor.class, TaskScheduler.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .forEach(executor -> {
                    for (String coordination : beans.getBeanNamesForType(Coordination.class, false, false)) {
                        if (!List.of(beans.getDependenciesForBean(coordination)).contains(executor)) {
                            beans.registerDependentBean(coordination, executor);
                            beans.registerDependentBean("jangadaLockProvider", executor);
                        }
                    }
                });
    }

    @Bean
    CoordinationMeters jangadaCoordinationMetrics(Coordination coordination, LateNode late, BeanFactory beans) {
        return new CoordinationMeters(
                coordination, late, !beans.containsBean("jangadaMetrics") && !beans.containsBean("jangadaHostMetrics"));
    }

    @Bean
    @ConditionalOnProperty(NodeLiveness.PROPERTY)
    NodeLiveness jangadaCoordinationLiveness(LateNode node) {
        return new NodeLiveness(node.found);
    }

    @Bean
    LateNode jangadaCoordinationNode(Coordination coordination) {
        return new LateNode(coordination::node);
    }

    /** An instance without a lease gets no locks. A member also reports the problems of its node. */
    static NodeHealth health(Coordination coordination, @Nullable SkippedJobs jobs) {
        CoordinationStatus status = coordination.status();
        NodeHealth node = coordination
                .node()
                .map(member -> NodeHealth.of(member.status()))
                .orElse(new NodeHealth("UP", Map.of()));
        Map<String, Object> details = new LinkedHashMap<>(node.details());
        details.put("instance", coordination.instanceName());
        details.put("holding", status.holding());
        details.put("waiting", status.waiting());
        if (jobs != null && !jobs.skippedUntil().isEmpty()) {
            details.put("skippedUntil", jobs.skippedUntil());
        }
        if (status.connected() || !node.status().equals("UP")) {
            return new NodeHealth(node.status(), details);
        }
        details.put("reason", String.valueOf(status.problem()));
        return new NodeHealth("DOWN", details);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnEnabledHealthIndicator("jangada")
    static final class ForHealth {
        @Bean(INDICATOR)
        @ConditionalOnMissingBean(name = INDICATOR)
        HealthIndicator indicator(Coordination coordination, ObjectProvider<SkippedJobs> jobs) {
            return JangadaHealthAutoConfiguration.indicatorOf(() -> health(coordination, jobs.getIfAvailable()));
        }
    }

    /** The endpoint of Actuator with the holders and waiters. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
    @Endpoint(id = "claims")
    static final class ClaimsEndpoint {
        private final Coordination coordination;

        ClaimsEndpoint(Coordination coordination) {
            this.coordination = coordination;
        }

        @ReadOperation
        List<ClaimInfo> claims() {
            return coordination.claims("");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "net.javacrumbs.shedlock.core.LockProvider")
    static final class ForShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        ShedLockAdapter jangadaLockProvider(Coordination coordination, CoordinationProperties properties) {
            return new ShedLockAdapter(coordination, coordination::now, properties.gracePeriod());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = LOCK_REGISTRY)
    @ConditionalOnMissingBean(type = LOCK_REGISTRY)
    static final class ForLockRegistry {
        /** With the wildcard, Spring injects it as a registry of {@code Lock} and as one of {@link FencedLock}. */
        @Bean
        @Primary
        LockRegistry<?> jangadaLockRegistry(Coordination coordination) {
            return (LockRegistry<FencedLock>) key -> lockOf(coordination, key);
        }

        @Bean
        LockRegistry<DistributedLock> jangadaDistributedLockRegistry(Coordination coordination) {
            return key -> new DistributedLockAdapter(lockOf(coordination, key));
        }

        private static FencedLock lockOf(Coordination coordination, Object key) {
            if (key instanceof String name) {
                return coordination.lock(LockNames.of(name));
            }
            throw new IllegalArgumentException("The key of a lock is " + key + ", which is no String. Pass a text that"
                    + " is equal on all instances");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = LOCK_REGISTRY)
    static final class ForLeaderEvents {
        @Bean
        LeaderRoles jangadaLeaderRoles(
                Coordination coordination, CoordinationProperties properties, ApplicationContext events) {
            return new LeaderRoles(coordination, properties.roles(), events);
        }
    }
}
