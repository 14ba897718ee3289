package io.jangada.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.coordination.ClaimInfo;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationExtension;
import io.jangada.coordination.Election;
import io.jangada.coordination.FencedLock;
import io.jangada.ports.FreePorts;
import io.jangada.ports.TestCertificate;
import io.jangada.rig.Outcomes;
import io.jangada.transport.PeerTls;
import io.jangada.transport.Secrets;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import javax.net.ssl.SSLContext;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.integration.annotation.EndpointId;
import org.springframework.integration.annotation.Role;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Starts real applications, which use the adapters through the annotations of their frameworks. */
@Timeout(180)
class CoordinationStarterTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Plain {}

    static class Report {
        private final AtomicInteger runs = new AtomicInteger();
        private final Semaphore rounds = new Semaphore(0);

        @Scheduled(fixedDelay = 20)
        @SchedulerLock(name = "report", lockAtLeastFor = "1h")
        public void write() {
            LockAssert.assertLocked();
            runs.incrementAndGet();
        }

        /** Shares the only thread of the scheduler with the job, so the two alternate. */
        @Scheduled(fixedDelay = 20)
        public void count() {
            rounds.release();
        }

        public int runs() {
            return runs.get();
        }

        public int runsAfterSomeRounds() throws InterruptedException {
            rounds.drainPermits();
            rounds.acquire(5);
            return runs.get();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "2h")
    static class WithJob {
        @Bean
        Report report() {
            return new Report();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableIntegration
    static class WithRole {
        final BlockingQueue<AbstractLeaderEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        void record(AbstractLeaderEvent event) {
            events.add(event);
        }

        @Role("importer")
        @EndpointId("import")
        @ServiceActivator(inputChannel = "files", autoStartup = "false")
        public void importFile(String name) {}
    }

    @Configuration(proxyBeanMethods = false)
    static class WithInitiator {
        @Bean
        LockRegistryLeaderInitiator initiator(LockRegistry<FencedLock> locks) {
            return new LockRegistryLeaderInitiator(locks, new DefaultCandidate("id", "importer"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithOwnBeans {
        @Bean
        StarterTest.Counter counter() {
            return new StarterTest.Counter();
        }

        @Bean
        DefaultLockRegistry ownLocks() {
            return new DefaultLockRegistry();
        }
    }

    private static SpringApplicationBuilder application(Class<?>... beans) {
        return new SpringApplicationBuilder(Plain.class)
                .sources(beans)
                .properties(
                        "spring.main.banner-mode=off",
                        "jangada-coordination.time-to-live=1h",
                        "jangada-coordination.request-timeout=1m");
    }

    private SpringApplicationBuilder inTestGroup(String name, Class<?>... beans) {
        return new SpringApplicationBuilder(Plain.class)
                .sources(beans)
                .properties("spring.main.banner-mode=off")
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(Coordination.class, () -> group.instance(name)));
    }

    private static Health health(ConfigurableApplicationContext application) {
        return requireNonNull(application
                .getBean("jangadaCoordinationHealthIndicator", HealthIndicator.class)
                .health());
    }

    @Test
    @ResourceLock("ClockProvider")
    void aScheduledJobRunsOnAMemberOrOnItsRemoteClient(@TempDir Path folder) throws Exception {
        String clients = "127.0.0.1:" + FreePorts.next();
        try (var remote = application(WithJob.class)
                .properties("jangada-coordination.connect-to=" + clients)
                .run()) {
            assertThat(health(remote).getStatus()).isEqualTo(Status.DOWN);
            try (var member = application(WithJob.class)
                    .properties("jangada.id=1", "jangada.members.1=127.0.0.1:0", "jangada.directory=" + folder)
                    .properties("jangada-coordination.serve-clients=" + clients)
                    .properties("jangada-coordination.new-group-wait=0")
                    .run()) {
                Outcomes.until(() -> remote.getBean(Report.class).runs()
                                + member.getBean(Report.class).runs()
                        > 0);
                assertThat(remote.getBean(Report.class).runsAfterSomeRounds()
                                + member.getBean(Report.class).runsAfterSomeRounds())
                        .isOne();
                member.getBean(Coordination.class).lock("a").lock();
                while (!health(member).getStatus().equals(Status.UP)) {
                    Thread.sleep(5);
                }
                assertThat(health(member).getDetails())
                        .containsEntry("holding", 1L)
                        .containsEntry("role", "LEADER");
                MeterRegistry meters = member.getBean(MeterRegistry.class);
                assertThat(meters.get("jangada.coordination.acquisitions")
                                .functionCounter()
                                .count())
                        .isOne();
                assertThat(meters.get("jangada.members").gauge().value()).isOne();
                assertThat(remote.getBean(CoordinationAutoConfiguration.ClaimsEndpoint.class)
                                .claims())
                        .extracting(ClaimInfo::resource)
                        .containsExactly("lock/a");
                // Otherwise its job waits for the member during the close.
                remote.getBean(Coordination.class).close();
            }
        }
    }

    @Test
    void theLockRegistryHasTheLocksOfTheGroup() throws Exception {
        try (var application = inTestGroup("first").run()) {
            LockRegistry<?> locks = application.getBean(LockRegistry.class);
            Lock other = group.instance("second").lock("a");
            assertThat(locks.<Boolean, RuntimeException>executeLocked("a", () -> other.tryLock()))
                    .isFalse();
            other.lock();
            assertThatThrownBy(() -> locks.executeLocked("a", Duration.ofMillis(20), () -> "locked"))
                    .isInstanceOf(TimeoutException.class);
            assertThatThrownBy(() -> locks.obtain(7)).hasMessageContaining("no String");
        }
    }

    private static void awaitRunning(ConfigurableApplicationContext application, boolean running)
            throws InterruptedException {
        while (application.getBean("import", AbstractEndpoint.class).isRunning() != running) {
            Thread.sleep(5);
        }
    }

    @Test
    void theEndpointsOfARoleRunOnItsLeader() throws Exception {
        try (var first = inTestGroup("first", WithRole.class)
                .properties("jangada-coordination.roles=importer")
                .run()) {
            AbstractLeaderEvent granted = first.getBean(WithRole.class).events.take();
            assertThat(granted).isInstanceOf(OnGrantedEvent.class);
            assertThat(granted.getContext().isLeader()).isTrue();
            awaitRunning(first, true);
            try (var second = inTestGroup("second", WithRole.class)
                    .properties("jangada-coordination.roles=importer")
                    .run()) {
                while (second.getBean(Coordination.class)
                                .claims("election/importer")
                                .size()
                        < 2) {
                    Thread.sleep(5);
                }
                assertThat(second.getBean("import", AbstractEndpoint.class).isRunning())
                        .isFalse();
                granted.getContext().yield();
                awaitRunning(second, true);
                assertThat(first.getBean("import", AbstractEndpoint.class).isRunning())
                        .isFalse();
                assertThat(first.getBean(WithRole.class).events.take()).isInstanceOf(OnRevokedEvent.class);
            }
            awaitRunning(first, true);
        }
    }

    @Test
    void theLeaderInitiatorOfSpringIntegrationNoticesALostLock() throws Exception {
        try (var application =
                inTestGroup("first", WithRole.class, WithInitiator.class).run()) {
            awaitRunning(application, true);
            group.cutOff(application.getBean(Coordination.class));
            awaitRunning(application, false);
            group.reconnect(application.getBean(Coordination.class));
            awaitRunning(application, true);
        }
    }

    @Test
    void missingPropertiesHaveARemedyThatWorks(@TempDir Path folder) {
        assertThatThrownBy(() -> application().run())
                .rootCause()
                .hasMessageContaining("jangada-coordination.alone=true");
        String[] node = {"jangada.id=1", "jangada.members.1=127.0.0.1:0", "jangada.directory=" + folder};
        assertThatThrownBy(
                        () -> application(WithOwnBeans.class).properties(node).run())
                .rootCause()
                .hasMessageContaining("the node of the application");
        try (var alone = application(WithOwnBeans.class)
                .properties(node)
                .properties("jangada-coordination.alone=true")
                .run()) {
            assertThat(alone.getBean(Coordination.class).lock("a").tryLock()).isTrue();
            assertThat(alone.getBean(LockRegistry.class)).isInstanceOf(DefaultLockRegistry.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "jangada-coordination.alone=true, jangada-group.members=127.0.0.1:1",
        "jangada-coordination.alone=true, jangada.members.1=127.0.0.1:1",
        "jangada-coordination.alone=true, jangada.directory=data",
        "jangada-coordination.alone=true, jangada.tls.bundle=own",
        "jangada-coordination.alone=true, jangada-coordination.connect-to=127.0.0.1:1",
        "jangada-coordination.alone=true, jangada-coordination.serve-clients=127.0.0.1:0",
        "jangada-coordination.connect-to=127.0.0.1:1, jangada.id=1",
        "jangada-coordination.connect-to=127.0.0.1:1, jangada.tls.bundle=own"
    })
    void anIgnoredPropertyStopsTheStart(String cause, String ignored) {
        assertThatThrownBy(() -> application().properties(cause, ignored).run().close())
                .hasMessageContainingAll(
                        ignored.replaceAll("([.]1)?=.*", "") + " would have no effect",
                        "remove " + cause.replaceAll("=.*", ""));
    }

    @Test
    void aProfileCanClearTheListAndTheFolder() {
        try (var alone = application()
                .properties("jangada-group.members=127.0.0.1:1", "jangada.directory=data")
                .run("--jangada-coordination.alone=true", "--jangada-group.members=", "--jangada.directory=")) {
            assertThat(alone.getBean(Coordination.class).lock("a").tryLock()).isTrue();
        }
    }

    @Test
    void aCoordinationOfTheApplicationTakesNoProperties() {
        assertThatThrownBy(() -> inTestGroup("first")
                        .run("--jangada-coordination.connect-to=127.0.0.1:1")
                        .close())
                .hasMessageContainingAll("connect-to would have no effect", "its own Coordination");
    }

    record Registries(
            LockRegistry<DistributedLock> distributed,
            LockRegistry<FencedLock> fenced,
            LockRegistry<Lock> plain,
            LockRegistry<?> any) {}

    @Test
    void eachTypeOfRegistryHasTheSameLocks() throws Exception {
        try (var application = inTestGroup("first", Registries.class).run()) {
            Registries all = application.getBean(Registries.class);
            assertThat(application.getBeanFactory().createBean(Registries.class))
                    .isEqualTo(all);
            DistributedLock lock = all.distributed.obtain("a");
            assertThat(lock.tryLock(Duration.ofMinutes(1), Duration.ofMinutes(1)))
                    .isTrue();
            assertThat(all.fenced.obtain("a").isHeldByCurrentThread()).isTrue();
            assertThat(List.of(all.plain.obtain("a"), all.any.obtain("a"))).hasOnlyElementsOfType(FencedLock.class);
            lock.unlock();
            assertThat(all.fenced.obtain("a").isHeldByCurrentThread()).isFalse();
        }
    }

    @Test
    void keysOfAnyLengthAreDistinctLocks() {
        try (var application = inTestGroup("first").run()) {
            LockRegistry<?> locks = application.getBean(LockRegistry.class);
            String start = "incoming/".repeat(30);
            for (String key : List.of(start + "a", start + "a", start + "b", start + "?", start + "\ud800", "")) {
                assertThat(locks.obtain(key).tryLock()).isTrue();
            }
            assertThat(application.getBean(Coordination.class).claims("")).hasSize(5);
        }
    }

    static class FailingListener {
        final BlockingQueue<AbstractLeaderEvent> events = new LinkedBlockingQueue<>();

        @EventListener
        @Order(0)
        void fail(AbstractLeaderEvent event) throws IOException {
            events.add(event);
            throw new IOException("planned");
        }
    }

    @Test
    void aFailingListenerChangesNeitherTheRoleNorItsEndpoints() throws Exception {
        try (var application = inTestGroup("first", WithRole.class, FailingListener.class)
                .properties("jangada-coordination.roles=importer")
                .run()) {
            awaitRunning(application, true);
            assertThat(application.getBean(FailingListener.class).events).hasSize(1);
            group.cutOff(application.getBean(Coordination.class));
            awaitRunning(application, false);
        }
    }

    static class WithElection {
        final CountDownLatch runs = new CountDownLatch(1);

        @Bean
        Election job(Coordination coordination) {
            return coordination.runOnOne("job", token -> runs.countDown());
        }
    }

    @Test
    void aJobStartsWithLazyInitialization() throws Exception {
        try (var application = inTestGroup("first", WithElection.class)
                .lazyInitialization(true)
                .run()) {
            application.getBean(WithElection.class).runs.await();
        }
    }

    /** Unlocks at its shutdown, as a scheduler does that waits for a run. */
    static class LastRun implements Executor, AutoCloseable {
        Runnable end = () -> {};

        @Override
        public void execute(Runnable task) {
            end = task;
        }

        @Override
        public void close() {
            end.run();
        }
    }

    @Test
    @ResourceLock("ClockProvider")
    void theCoordinationClosesAfterTheExecutors() {
        Coordination closing = group.instance("first");
        try (var application = new SpringApplicationBuilder(Plain.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(LastRun.class, LastRun::new);
                    context.registerBean(Coordination.class, () -> closing);
                })
                .run()) {
            LockConfiguration job = new LockConfiguration(Instant.now(), "a", Duration.ofHours(1), Duration.ZERO);
            application
                    .getBean(LastRun.class)
                    .execute(application.getBean(LockProvider.class).lock(job).orElseThrow()::unlock);
        }
        assertThat(group.instance("second").map("shedlock").entries()).isEmpty();
    }

    @Test
    void membersAndClientsUseTheSecret(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(2);
        Secrets.create(folder.resolve("members"));
        Secrets.deriveForClients(folder.resolve("members"), folder.resolve("clients"));
        try (var member = application()
                        .properties("jangada.id=1", "jangada.members.1=" + addresses.get(0))
                        .properties("jangada.directory=" + folder.resolve("1"))
                        .properties("jangada.secret=" + folder.resolve("members"))
                        .properties("jangada-coordination.serve-clients=" + addresses.get(1))
                        .properties("jangada-coordination.new-group-wait=0")
                        .run();
                var client = application()
                        .properties("jangada-coordination.connect-to=" + addresses.get(1))
                        .properties("jangada.secret=" + folder.resolve("clients"))
                        .run()) {
            client.getBean(Coordination.class).counter("c").addAndGet(1);
            assertThat(member.getBean(Coordination.class).counter("c").addAndGet(1))
                    .isEqualTo(2);
        }
    }

    private static SslBundle bundle(TestCertificate signer) throws Exception {
        TestCertificate own = signer.issue("n");
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate(own.certificatePem()).withPrivateKey(own.keyPem()),
                PemSslStoreDetails.forCertificate(signer.certificatePem())));
    }

    private static SslBundle bundle() throws Exception {
        return bundle(TestCertificate.authority("ca"));
    }

    private static SpringApplicationBuilder with(SslBundle bundle) {
        return application()
                .properties("jangada-coordination.client-tls.bundle=own")
                .initializers((GenericApplicationContext context) -> context.registerBean(
                        DefaultSslBundleRegistry.class, () -> new DefaultSslBundleRegistry("own", bundle)));
    }

    @Test
    void membersAndClientsUseTheCurrentSslBundle(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(3);
        SslBundle renewed = bundle();
        SSLContext context = renewed.createSslContext();
        try (var member = with(bundle())
                        .properties(
                                "jangada.id=1", "jangada.directory=" + folder.resolve("1"), "jangada.tls.bundle=own")
                        .properties("jangada.members.1=" + addresses.get(0), "jangada.members.2=" + addresses.get(1))
                        .properties("jangada-coordination.serve-clients=" + addresses.get(2))
                        .properties("jangada-coordination.new-group-wait=0")
                        .run();
                Coordination peer = Coordination.builder()
                        .self(2, addresses.get(1))
                        .peer(1, addresses.get(0))
                        .directory(folder.resolve("2"))
                        .node(node -> node.tls(PeerTls.ofContext(context)))
                        .start();
                var client = with(renewed)
                        .properties("jangada-coordination.connect-to=" + addresses.get(2))
                        .run()) {
            assertThat(peer.status().connected()).isFalse();
            member.getBean(DefaultSslBundleRegistry.class).updateBundle("own", renewed);
            assertThat(client.getBean(Coordination.class).counter("c").addAndGet(1))
                    .isOne();
        }
        assertThatThrownBy(with(SslBundle.of(SslStoreBundle.NONE))::run)
                .rootCause()
                .hasMessageContaining("truststore");
        assertThatThrownBy(with(renewed).properties("jangada-coordination.client-tls.bundle=other")::run)
                .rootCause()
                .hasMessageContainingAll("client-tls.bundle", "spring.ssl.bundle");
    }
}
