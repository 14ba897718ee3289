package io.jangada.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.coordination.Coordination;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.ports.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Starts real applications with the properties {@code jangada-group.*}. */
@Timeout(180)
@Tag("slow")
class ListedStarterTest {
    private final int firstPort = FreePorts.takeRange(4);
    private final String first = "127.0.0.1:" + firstPort;
    private final String second = "127.0.0.1:" + (firstPort + 1);
    private final String both = first + ", " + second;
    private final Path folder;

    ListedStarterTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private SpringApplicationBuilder application(Class<?> beans, String self, String members) {
        return new SpringApplicationBuilder(beans)
                .properties(
                        "spring.main.banner-mode=off",
                        "jangada.directory=" + folder.resolve(self.replace(':', '-')),
                        "jangada.request-timeout=1m",
                        "jangada.shutdown-timeout=0",
                        "jangada-group.members=" + members,
                        "jangada-group.self=" + self);
    }

    private SpringApplicationBuilder coordinated(String self, String members) {
        return application(CoordinationStarterTest.Plain.class, self, members)
                .properties(
                        "jangada-coordination.client-port-offset=2",
                        "jangada-coordination.time-to-live=1h",
                        "jangada-coordination.new-group-wait=0");
    }

    private SpringApplicationBuilder replicated(String self, String members) {
        return application(StarterTest.Shop.class, self, members).properties("jangada-coordination.enabled=false");
    }

    private static Health await(ConfigurableApplicationContext application, Predicate<Health> condition)
            throws InterruptedException {
        String name = application.containsBean("jangadaNode") ? "jangada" : "jangadaCoordination";
        HealthIndicator indicator = application.getBean(name + "HealthIndicator", HealthIndicator.class);
        while (true) {
            Health health = requireNonNull(indicator.health());
            if (condition.test(health)) {
                return health;
            }
            Thread.sleep(5);
        }
    }

    private static void awaitUp(ConfigurableApplicationContext application) throws InterruptedException {
        await(application, health -> health.getStatus().equals(Status.UP));
    }

    private static String awaitDown(ConfigurableApplicationContext application, String reason)
            throws InterruptedException {
        Health health = await(application, each -> each.getDetails().toString().contains(reason));
        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
        return String.valueOf(health.getDetails().get("reason"));
    }

    private static Object count(ConfigurableApplicationContext application) throws InterruptedException {
        awaitUp(application);
        RaftNode<?> node = application.getBean(RaftNode.class);
        assertThat(node.status().raft().currentMembership().voters())
                .contains(node.status().raft().self());
        return node.propose(new byte[1]).join();
    }

    @Test
    void anInstanceIsAClientThenAMemberAndThenRemoved() throws Exception {
        try (var member = coordinated(first, first).run()) {
            RaftNode<?> node = member.getBean(Coordination.class).node().orElseThrow();
            try (var client = coordinated(second, first).run()) {
                awaitUp(client);
                assertThat(client.getBean(Coordination.class).node()).isEmpty();
            }
            try (var added = coordinated(second, both).run()) {
                awaitUp(added);
                assertThat(node.status().raft().currentMembership().voters()).hasSize(2);
            }
            try (var removed = coordinated(second, first).run("--jangada-group.remove=" + second)) {
                awaitUp(removed);
                assertThat(node.status().raft().currentMembership().voters()).hasSize(1);
            }
        }
    }

    @Test
    void theHealthOfAWaitingNodeHasARemedyThatWorks() throws Exception {
        String code;
        try (var survivor = replicated(first, both).run()) {
            awaitDown(survivor, "to report the same settings and no data");
            try (var lost = replicated(second, both).run("--jangada.directory=" + folder.resolve("lost"))) {
                assertThat(count(lost)).isEqualTo("1");
            }
            code = awaitDown(survivor, "jangada-group.recover").replaceAll(".*recovery code (\\S+).*", "$1");
        }
        try (var recovered = replicated(first, both).run("--jangada-group.recover=" + code)) {
            assertThat(count(recovered)).isEqualTo("2");
        }

        String sameFolder = "--jangada.directory=" + folder.resolve(first.replace(':', '-'));
        try (var unconfirmed = replicated(second, second).run(sameFolder)) {
            awaitDown(unconfirmed, "jangada-group.moved=true");
        }
        try (var moved = replicated(second, second).run(sameFolder, "--jangada-group.moved=true")) {
            assertThat(count(moved)).isEqualTo("3");
        }
    }

    @Test
    void aFailedNodeFailsTheLivenessProbe() throws Exception {
        String own = FreePorts.addresses(1).get(0);
        StateMachine<String> broken = (index, term, command) -> {
            throw new IllegalStateException("a bug");
        };
        try (var running = application(CoordinationStarterTest.Plain.class, own, own)
                .initializers(context -> context.getBeanFactory().registerSingleton("broken", broken))
                .run("--jangada-coordination.enabled=false", "--management.health.jangada.liveness=true")) {
            ApplicationAvailability probes = running.getBean(ApplicationAvailability.class);
            assertThat(probes.getLivenessState()).isEqualTo(LivenessState.CORRECT);
            RaftNode<?> node = running.getBean(RaftNode.class);
            node.propose(new byte[1]);
            await(running, health -> probes.getLivenessState() == LivenessState.BROKEN);
        }
    }

    @EnableAutoConfiguration
    static final class Tally {
        static final class Total {
            long value;
        }

        record Increase() implements Command<Total, Long> {
            @Override
            public Long applyTo(Total total, CommandContext context) {
                return ++total.value;
            }
        }

        @Bean
        Replicated.Builder<Total> total() {
            return Replicated.builder(Total::new).commands(Increase.class);
        }

        @Bean
        LongSupplier next(Replicated<Total> replicated) {
            return () -> replicated.execute(new Increase()).join();
        }
    }

    @Test
    void aBuilderBecomesAnObjectThatClosesWithASnapshot() {
        long applied = 0;
        for (long run = 1; run <= 2; run++) {
            try (var running = application(Tally.class, first, first).run("--jangada-coordination.enabled=false")) {
                RaftNode<?> node = running.getBean(RaftNode.class);
                assertThat(node.newestSnapshot().map(SnapshotMeta::index).orElse(0L))
                        .isGreaterThanOrEqualTo(applied);
                // The first command of an object causes a snapshot too.
                LongSupplier next = running.getBean(LongSupplier.class);
                assertThat(List.of(next.getAsLong(), next.getAsLong())).containsExactly(2 * run - 1, 2 * run);
                applied = node.status().appliedIndex();
                assertThat(running.containsBean("jangadaHealthIndicator")).isTrue();
            }
        }
    }

    @Test
    void theMetersIncludeANodeThatStartsLate() throws Exception {
        AtomicBoolean resolves = new AtomicBoolean();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (var running = coordinated(first, first).run()) {
            Coordination coordination = running.getBean(Coordination.class);
            try (LateNode late = new LateNode(() -> coordination.node().filter(node -> resolves.get()));
                    CoordinationMeters meters = new CoordinationMeters(coordination, late, true)) {
                meters.bindTo(registry);
                assertThat(registry.find("jangada.term").meter()).isNull();
                resolves.set(true);
                while (registry.find("jangada.term").meter() == null) {
                    Thread.sleep(10);
                }
            }
        }
    }
}
