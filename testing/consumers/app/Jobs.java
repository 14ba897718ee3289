package app;

import io.jangada.coordination.Coordination;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Three instances of an application form a group. A scheduled job runs on exactly one, and one leads a role. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "2h")
public class Jobs {
    static final List<String> RUNS = new CopyOnWriteArrayList<>();
    static final BlockingQueue<OnGrantedEvent> LEADERS = new LinkedBlockingQueue<>();

    public static class Report {
        private final Coordination coordination;
        private final LockRegistry<?> locks;
        private final Semaphore rounds = new Semaphore(0);

        Report(Coordination coordination, LockRegistry<?> locks) {
            this.coordination = coordination;
            this.locks = locks;
        }

        @Scheduled(fixedDelay = 50)
        @SchedulerLock(name = "report", lockAtLeastFor = "1h")
        public void write() {
            RUNS.add(coordination.instanceName());
        }

        /** Shares the only thread of the scheduler with the job, so the two alternate. */
        @Scheduled(fixedDelay = 50)
        public void count() {
            rounds.release();
        }

        public void awaitRounds() throws InterruptedException {
            rounds.drainPermits();
            rounds.acquire(5);
        }

        public Lock lock() {
            return locks.obtain("orders");
        }
    }

    @Bean
    Report report(Coordination coordination, LockRegistry<?> locks) {
        return new Report(coordination, locks);
    }

    @EventListener
    void granted(OnGrantedEvent event) {
        LEADERS.add(event);
    }

    public static void main(String[] args) throws Exception {
        List<String> shared = new ArrayList<>(List.of(
                "--jangada-coordination.roles=importer",
                "--jangada-coordination.time-to-live=1h",
                "--jangada-coordination.new-group-wait=0",
                "--jangada-coordination.request-timeout=2m",
                "--spring.task.scheduling.pool.size=1",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoints.web.exposure.include=health,metrics,claims"));
        for (int id = 1; id <= 3; id++) {
            // Each member has its own loopback address, so equal ports do no harm.
            shared.add("--jangada.members." + id + "=" + Checks.freeAddress().replace("127.0.0.1", "127.0.0.1" + id));
        }
        List<ConfigurableApplicationContext> instances = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                List<String> own = new ArrayList<>(shared);
                own.addAll(List.of("--jangada.id=" + id, "--jangada.directory=jobs" + id));
                instances.add(SpringApplication.run(Jobs.class, own.toArray(String[]::new)));
            }
            check(instances);
        } finally {
            instances.forEach(ConfigurableApplicationContext::close);
        }
    }

    private static void check(List<ConfigurableApplicationContext> instances) throws Exception {
        for (ConfigurableApplicationContext instance : instances) {
            instance.getBean(Report.class).awaitRounds();
        }
        Checks.contains("runs: " + RUNS.size() + ".", "runs: 1.");
        Checks.contains(LEADERS.take().getRole() + " " + LEADERS.size(), "importer 0");

        instances.get(0).getBean(Report.class).lock().lock();
        Checks.contains(instances.get(1).getBean(Report.class).lock().tryLock(), "false");
        int port = instances.get(1).getEnvironment().getRequiredProperty("local.server.port", Integer.class);
        URI actuator = URI.create("http://127.0.0.1:" + port + "/actuator/");
        Checks.contains(Checks.get(actuator.resolve("claims")), "\"resource\":\"lock/orders\"");
        while (!instances.get(1).getBean(Coordination.class).node().orElseThrow().status().ready()) {
            Thread.sleep(10);
        }
        Checks.contains(Checks.get(actuator.resolve("health")), "\"status\":\"UP\"");
        Checks.contains(Checks.get(actuator.resolve("metrics")), "jangada.coordination.holding");
        instances.get(1).getBean("jangadaCoordinationHealthIndicator");
    }
}
