package io.jangada.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.coordination.Coordination;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** Starts real applications with the properties {@code jangada-group.*}. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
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
        return application(StarterTest.Shop.class, self, members)
                .properties("jangada-coordination.enabled=false", "jangada.shutdown-timeout=0");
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
            awaitUp(member);
            try (var client = coordinated(second, first).run()) {
                awaitUp(client);
                assertThat(client.getBean(Coordination.class).node()).isEmpty();
            }
        }
        try (var member = coordinated(first, both).run()) {
            RaftNode<?> node = member.getBean(Coordination.class).node().orElseThrow();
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
            return Replicated.transactional(Total::new).commands(Increase.class);
        }

        @Bean
        LongSupplier next(Replicated<Total> replicated) {
            return () -> replicated.execute(new Increase()).join();
        }
    }

    @Test
    void aBuilderBecomesAnObjectThatKeepsItsData() {
        for (long run = 1; run <= 2; run++) {
            try (var running = application(Tally.class, first, first).run("--jangada-coordination.enabled=false")) {
                RaftNode<?> node = running.getBean(RaftNode.class);
                if (run == 2) {
                    assertThat(node.newestSnapshot()).isPresent();
                }
                LongSupplier next = running.getBean(LongSupplier.class);
                assertThat(List.of(next.getAsLong(), next.getAsLong())).containsExactly(2 * run - 1, 2 * run);
                assertThat(running.containsBean("jangadaHealthIndicator")).isTrue();
            }
        }
    }

    @EnableAutoConfiguration
    static final class Teller {
        final BlockingQueue<Booked> events = new LinkedBlockingQueue<>();
        final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

        static final class Bank {
            final Map<String, Long> accounts = new Table<>();
        }

        record Booked(long balance) {}

        record Book(long cents) implements Command<Bank, Long> {
            @Override
            public Long applyTo(Bank bank, CommandContext context) {
                long balance = bank.accounts.merge("ana", cents, Long::sum);
                context.emit(new Booked(balance));
                if (balance < 0) {
                    throw new IllegalArgumentException("overdrawn");
                }
                return balance;
            }
        }

        @Bean
        Replicated.Builder<Bank> bank(ApplicationEventPublisher publisher) {
            return Replicated.transactional(Bank::new)
                    .commands(Book.class)
                    .onEvent(Booked.class, (id, event) -> publisher.publishEvent(event))
                    .onRowChange(bank -> bank.accounts, (name, balance) -> changes.add(name + "=" + balance));
        }

        /** Emits an event before Spring has registered its listeners. */
        @Bean
        LongUnaryOperator book(Replicated<Bank> bank) {
            bank.execute(new Book(5)).join();
            return cents -> bank.execute(new Book(cents)).join();
        }

        @EventListener
        void onBooked(Booked event) {
            events.add(event);
        }
    }

    @Test
    void aCoordinationLeavesTheListAndTheFolderToAnObject() {
        try (var running = application(Teller.class, first, first)
                .run("--jangada-coordination.connect-to=127.0.0.1:" + FreePorts.next())) {
            assertThat(running.getBean(LongUnaryOperator.class).applyAsLong(1)).isEqualTo(6);
            assertThat(running.containsBean("jangadaCoordinationHealthIndicator"))
                    .isTrue();
        }
    }

    @Test
    void aTransactionalObjectKeepsItsTablesAndPublishesItsEvents() throws InterruptedException {
        for (long before : List.of(0L, 6L)) {
            try (var running = application(Teller.class, first, first).run("--jangada-coordination.enabled=false")) {
                Teller teller = running.getBean(Teller.class);
                LongUnaryOperator book = running.getBean(LongUnaryOperator.class);
                assertThatThrownBy(() -> book.applyAsLong(-100)).hasCauseInstanceOf(CommandFailedException.class);
                assertThat(book.applyAsLong(1)).isEqualTo(before + 6);
                assertThat(List.of(teller.events.take(), teller.events.take()))
                        .containsExactly(new Teller.Booked(before + 5), new Teller.Booked(before + 6));
                SimpleMeterRegistry registry = new SimpleMeterRegistry();
                running.getBean(ObjectMeters.class).bindTo(registry);
                assertThat(registry.get("jangada.object.table.rows").gauge().value())
                        .isEqualTo(1);
                assertThat(registry.get("jangada.object.command.failures")
                                .tag("command", "Book")
                                .functionCounter()
                                .count())
                        .isEqualTo(1);
                String change;
                do {
                    change = teller.changes.take();
                } while (!change.equals("ana=" + (before + 6)));
                HealthIndicator health = running.getBean("jangadaHealthIndicator", HealthIndicator.class);
                while (!requireNonNull(health.health()).getStatus().equals(Status.UP)) {
                    Thread.sleep(5);
                }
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
