package io.jangada.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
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
import org.springframework.context.annotation.Primary;

/** Starts real applications, whose nodes use folders and ports. */
@Timeout(180)
class StarterTest {
    private static final String PATIENT_SHUTDOWN = "jangada.shutdown-timeout=1m";

    private final Path folder;

    StarterTest(@TempDir Path folder) {
        this.folder = folder;
    }

    static final class Counter implements StateMachine<String> {
        private long count;

        @Override
        public String apply(long index, long term, byte[] command) {
            return Long.toString(++count);
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(
                    ByteBuffer.allocate(Long.BYTES).putLong(count).array()));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            count = ByteBuffer.wrap(state.readAllBytes()).getLong();
        }
    }

    record Tickets(RaftNode<String> node) {
        CompletableFuture<String> next() {
            return node.propose(new byte[1]);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Shop {
        /** Uses the registry, which must not cause a cycle with the metrics of the node. */
        @Bean
        Counter counter(MeterRegistry registry) {
            Counter counter = new Counter();
            registry.gauge("tickets", counter, each -> (double) each.count);
            return counter;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithSessions {
        @Bean
        @Primary
        SessionStateMachine<String> sessions(Counter counter) {
            return new SessionStateMachine<>(counter, ResultCodec.TEXT);
        }

        @Bean
        JangadaCustomizer inMemory() {
            return Jangada::inMemory;
        }

        @Bean
        Session<String> session(RaftNode<SessionReply<String>> node) {
            return Session.open(node, SessionOptions.DEFAULT).join();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithOwnNode {
        @Bean
        RaftNode<String> own(Counter counter) throws IOException {
            return Jangada.builder(counter)
                    .self(NodeId.of(7), "127.0.0.1:0")
                    .inMemory()
                    .start();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithHost {
        @Bean
        StateMachineFactory<String> counters() {
            return group -> new Counter();
        }
    }

    @Test
    void aFactoryGetsAHostThatRestartsItsGroups() throws IOException {
        assertThatThrownBy(() -> start(WithHost.class, PATIENT_SHUTDOWN)).hasMessageContaining("shutdown-timeout");
        for (int run = 1; run <= 2; run++) {
            try (var application = start(WithHost.class)) {
                RaftHost host = application.getBean(RaftHost.class);
                RaftNode<?> node = run == 1
                        ? host.group(GroupId.FIRST).start()
                        : host.node(GroupId.FIRST).orElseThrow();
                assertThat(node.propose(new byte[1]).join()).isEqualTo("" + run);
                assertThat(node.settings().requestTimeout()).isEqualTo(Duration.ofMinutes(1));
                assertThat(application.getBeanNamesForType(RaftNode.class)).isEmpty();
                assertThat(health(application).getDetails()).containsEntry("running", 1);
                assertThat(application
                                .getBean(MeterRegistry.class)
                                .get("jangada.host.groups.running")
                                .gauge()
                                .value())
                        .isEqualTo(1);
            }
        }
    }

    private ConfigurableApplicationContext start(Class<?> beans, String... properties) {
        return new SpringApplicationBuilder(Shop.class, beans)
                .properties("spring.main.banner-mode=off", "jangada.id=1", "jangada.members.1=127.0.0.1:0")
                .properties("jangada.request-timeout=1m", "jangada-coordination.enabled=false")
                .properties(beans == WithHost.class ? new String[0] : new String[] {PATIENT_SHUTDOWN})
                .properties("jangada.directory=" + folder.resolve("data"), "jangada.timing.election-timeout=5m")
                .properties(properties)
                .run();
    }

    private static Health health(ConfigurableApplicationContext application) {
        return requireNonNull(application
                .getBean("jangadaHealthIndicator", HealthIndicator.class)
                .health());
    }

    @Test
    void anApplicationGetsANodeWithHealthAndMetricsAndFinishesItsCommandsAtShutdown() {
        List<CompletableFuture<String>> open = new ArrayList<>();
        try (var application = start(Tickets.class)) {
            Tickets tickets = application.getBean(Tickets.class);
            assertThat(tickets.next().join()).isEqualTo("1");
            awaitUp(application);
            assertThat(health(application).getDetails()).containsEntry("role", "LEADER");
            assertThat(application
                            .getBean(MeterRegistry.class)
                            .get("jangada.members")
                            .gauge()
                            .value())
                    .isOne();
            for (int i = 0; i < 1_000; i++) {
                open.add(tickets.next());
            }
            application.stop();
            assertThat(open).allSatisfy(future -> assertThat(future).isCompleted());
        }
        try (var application = start(Tickets.class, "management.health.jangada.enabled=false")) {
            assertThat(application.getBean(Tickets.class).next().join()).isEqualTo("1002");
            assertThat(application.containsBean("jangadaHealthIndicator")).isFalse();
        }
    }

    /** With election timeouts of minutes, only a transfer can make the other node the leader. */
    @Test
    void aLeaderTransfersItsLeadershipAtShutdown() throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        try (var second = start(
                Tickets.class,
                "jangada.id=2",
                "jangada.join=true",
                "jangada.members.2=" + address,
                "jangada.members.1=127.0.0.1:" + FreePorts.next(),
                "jangada.shutdown-timeout=0",
                "jangada.directory=" + folder.resolve("second"))) {
            assertThat(health(second).getStatus()).isEqualTo(Status.DOWN);
            String first = "jangada.members.1=" + second.getEnvironment().getProperty("jangada.members.1");
            try (var application = start(Tickets.class, first)) {
                Tickets tickets = application.getBean(Tickets.class);
                assertThat(tickets.next().join()).isEqualTo("1");
                MembershipStep add = new MembershipStep.AddVoter(NodeId.of(2), MemberInfo.at(address));
                tickets.node()
                        .changeMembership(MembershipChange.of(add), Duration.ofMinutes(1))
                        .join();
            }
            CompletableFuture<Boolean> leads = new CompletableFuture<>();
            second.getBean(Tickets.class).node().onStatusChange(status -> {
                if (status.raft().leads()) {
                    leads.complete(true);
                }
            });
            assertThat(leads).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void thePrimaryStateMachineAndCustomizersAreUsed() {
        assertThatThrownBy(() -> start(WithSessions.class)).hasStackTraceContaining("directory() with inMemory()");
        assertThatThrownBy(() -> start(Shop.class, "jangada.directory=")).hasStackTraceContaining("jangada.directory");
        try (var application = start(WithSessions.class, "jangada.directory=")) {
            Session<?> session = application.getBean(Session.class);
            assertThat(session.submit(new byte[1]).join()).isEqualTo("1");
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void anApplicationCanDefineItsOwnNodeOrHaveNone() {
        assertThatThrownBy(() -> start(WithOwnNode.class)).hasMessageContainingAll("jangada.id", "its own node");
        try (var application = new SpringApplicationBuilder(Shop.class, WithOwnNode.class)
                .properties("spring.main.banner-mode=off", "jangada-coordination.enabled=false")
                .run()) {
            assertThat(health(application).getDetails()).containsEntry("node", "7");
        }
        try (var application = start(Shop.class, "jangada.enabled=false")) {
            assertThat(application.getBeanNamesForType(RaftNode.class)).isEmpty();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aMisspelledPropertyStopsTheStart() {
        assertThatThrownBy(() -> start(Tickets.class, "jangada.tsl.key=a"))
                .rootCause()
                .hasMessageContaining("jangada.tsl.key");
    }

    private static void awaitUp(ConfigurableApplicationContext application) {
        while (!health(application).getStatus().equals(Status.UP)) {
            assertThat(Thread.interrupted())
                    .as("timed out with %s", health(application))
                    .isFalse();
            LockSupport.parkNanos(5_000_000);
        }
    }
}
