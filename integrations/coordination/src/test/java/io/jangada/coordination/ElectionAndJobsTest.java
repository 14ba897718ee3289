package io.jangada.coordination;

import static io.jangada.rig.Outcomes.undeclared;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class ElectionAndJobsTest {
    @RegisterExtension
    final CoordinationExtension group = new CoordinationExtension();

    private final Coordination first = group.instance("first");
    private final Coordination second = group.instance("second");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Long> tokens = new CopyOnWriteArrayList<>();

    private Election elect(Coordination instance) {
        return instance.elect("role", new ElectionListener() {
            @Override
            public void elected(long token) {
                tokens.add(token);
                events.add(instance.instanceName() + " elected");
            }

            @Override
            public void revoked() {
                events.add(instance.instanceName() + " revoked");
            }
        });
    }

    @Test
    void theNextLeaderStartsAfterThePreviousOneHasStopped() throws Exception {
        Election one = elect(first);
        assertThat(events.take()).isEqualTo("first elected");
        Election two = elect(second);
        Eventually.claims(first, 2);
        assertThat(one.token()).hasValue(tokens.get(0));
        assertThat(two.isLeader()).isFalse();
        assertThat(two.leader()).hasValue("first");
        one.resign();
        assertThat(List.of(events.take(), events.take())).containsExactly("first revoked", "second elected");
        two.close();
        assertThat(List.of(events.take(), events.take())).containsExactly("second revoked", "first elected");
        group.loseLocks(first);
        assertThat(List.of(events.take(), events.take())).containsExactly("first revoked", "first elected");
        assertThat(tokens).hasSize(4).isSorted().doesNotHaveDuplicates();
        one.close();
        Eventually.claims(first, 0);
        assertThat(one.leader()).isEmpty();
    }

    @Test
    void aJobIsInterruptedAndContinuesElsewhere() throws Exception {
        for (Coordination instance : List.of(first, second)) {
            instance.runOnOne("job", token -> {
                events.add(instance.instanceName() + " runs");
                try {
                    new CountDownLatch(1).await();
                } finally {
                    events.add(instance.instanceName() + " stops");
                }
            });
            Eventually.claims(first, instance.equals(first) ? 1 : 2);
        }
        assertThat(events.take()).isEqualTo("first runs");
        group.cutOff(first);
        assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("first stops", "second runs");
        group.reconnect(first);
        second.close();
        assertThat(List.of(events.take(), events.take())).containsExactly("second stops", "first runs");
    }

    @Test
    void anInstanceJoinsAnElectionOnlyOnceAtATime() {
        Election job = first.runOnOne("role", token -> {});
        assertThatThrownBy(() -> elect(first)).hasMessageContaining("already a candidate");
        job.close();
        elect(first);
    }

    @Test
    void aJobIsInterruptedEvenIfTheThreadOfItsInstanceHangs() throws Exception {
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        try (Coordination stuck =
                Coordination.builder().alone().timeToLive(Duration.ofSeconds(2)).start()) {
            stuck.runOnOne("job", token -> {
                events.add("runs");
                try {
                    new CountDownLatch(1).await();
                } finally {
                    events.add("stops");
                }
            });
            assertThat(events.take()).isEqualTo("runs");
            stuck.instance.client.listen("map", (key, value) -> {}, callback -> proceed.join());
            try {
                assertThat(events.take()).isEqualTo("stops");
            } finally {
                proceed.complete(null);
            }
        }
    }

    @Test
    void aJobThatFailsMovesAndOneThatReturnsStays() throws Exception {
        first.runOnOne("job", token -> {
            events.add("fails");
            throw new AssertionError("planned");
        });
        assertThat(events.take()).isEqualTo("fails");
        Election job = second.runOnOne("job", token -> events.add("returns"));
        until(() -> events.contains("returns"));
        Eventually.claims(first, 2);
        assertThat(job.isLeader()).isTrue();
        assertThat(events).containsOnlyOnce("returns");
    }

    @Test
    void eachDueTimeRunsAtMostOnceWhileTheJobMoves() throws Exception {
        BlockingQueue<Instant> runs = new LinkedBlockingQueue<>();
        Set<String> runners = ConcurrentHashMap.newKeySet();
        for (Coordination instance : List.of(first, second)) {
            instance.schedule("job", Duration.ofMillis(10), (due, token) -> {
                runners.add(instance.instanceName());
                runs.add(due);
                throw new IOException("planned");
            });
        }
        List<Instant> seen = new ArrayList<>();
        for (int i = 0; i < 60 || runners.size() < 2; i++) {
            seen.add(runs.take());
            if (i % 3 == 0) {
                group.loseLocks(i % 2 == 0 ? first : second);
            }
        }
        assertThat(seen)
                .doesNotHaveDuplicates()
                .allMatch(due -> due.toEpochMilli() % 10 == 0 && !due.isAfter(Instant.now()));
    }

    @Test
    void aDueTimeWithoutALeaderRunsLate() throws Exception {
        BlockingQueue<Instant> asked = new LinkedBlockingQueue<>();
        Election early = first.schedule(
                "job",
                after -> {
                    asked.add(after);
                    return after.plusSeconds(3_600);
                },
                (due, token) -> events.add("too early"));
        Instant start = asked.take();
        early.close();
        Instant missed = start.plusMillis(1);
        second.schedule(
                "job",
                after -> after.isBefore(missed) ? missed : after.plusSeconds(3_600),
                (due, token) -> events.add(due.toString()));
        assertThat(events.take()).isEqualTo(missed.toString());
    }

    @Test
    void aCloseLetsAScheduledRunFinish() throws Exception {
        CountDownLatch proceed = new CountDownLatch(1);
        first.schedule("job", Duration.ofMillis(1), (due, token) -> {
            events.add("begins");
            proceed.await();
            Eventually.hold(first.lock("a"));
            first.lock("a").unlock();
            events.add("finishes");
        });
        assertThat(events.take()).isEqualTo("begins");
        Thread closing = new Thread(first::close);
        closing.start();
        // Until the close has stopped the schedule, the end of this run would start the next one.
        until(() -> !closing.isAlive()
                || Stream.of(closing.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("awaitStep")));
        proceed.countDown();
        closing.join();
        assertThat(events).containsExactly("finishes");
    }

    @Test
    void anElectionContinuesAfterAnyThrowable() throws Exception {
        first.elect("role", new ElectionListener() {
            @Override
            public void elected(long token) {
                events.add("fails");
                undeclared(new Throwable("planned"));
            }

            @Override
            public void revoked() {
                undeclared(new IOException("planned"));
            }
        });
        assertThat(List.of(events.take(), events.take())).containsOnly("fails");
    }

    @Test
    void aScheduleKeepsItsInstanceAfterAnyThrowable() throws Exception {
        first.schedule("job", Duration.ofMillis(10), (due, token) -> {
            tokens.add(token);
            undeclared(tokens.size() == 1 ? new AssertionError("planned") : new InterruptedException());
        });
        until(() -> tokens.size() >= 3);
        assertThat(Set.copyOf(tokens)).hasSize(1);
    }

    @Test
    void aListenerOfAMapContinuesAfterAnyThrowable() throws Exception {
        first.map("m").listen((key, value) -> {
            events.add(key);
            undeclared(new IOException("planned"));
        });
        for (String key : List.of("a", "b")) {
            first.map("m").put(key, "v");
            assertThat(events.take()).isEqualTo(key);
        }
    }
}
