package io.jangada.coordination;

import static io.jangada.coordination.Eventually.hold;
import static io.jangada.coordination.Eventually.onThread;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.RaftException;
import io.jangada.ports.FreePorts;
import io.jangada.remote.RemoteTls;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Members with folders and ports, and remote clients. The time to live is too long to end during a test. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class RealGroupTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<String> addresses = rig.addresses(6);
    private final List<Coordination> started = new ArrayList<>();

    @AfterEach
    void close() {
        started.stream()
                .map(instance -> onThread("close", () -> {
                    instance.close();
                    return instance;
                }))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static CoordinationBuilder patient() {
        return Coordination.builder()
                .timeToLive(Duration.ofHours(1))
                .requestTimeout(Duration.ofMinutes(1))
                .gracePeriod(Duration.ZERO);
    }

    private Coordination start(CoordinationBuilder builder) throws IOException {
        started.add(builder.start());
        return started.get(started.size() - 1);
    }

    private CoordinationBuilder member(int self, int members, String data) {
        CoordinationBuilder builder = patient()
                .newGroupWait(Duration.ZERO)
                .directory(rig.path(data + self))
                .node(rig::connect)
                .serveClients(addresses.get(2 + self));
        for (int id = 1; id <= members; id++) {
            builder = id == self ? builder.self(id, addresses.get(id - 1)) : builder.peer(id, addresses.get(id - 1));
        }
        return builder;
    }

    private static long takeAndRelease(Coordination instance) {
        FencedLock lock = instance.lock("a");
        while (true) {
            try {
                hold(lock);
                long token = lock.token();
                lock.unlock();
                return token;
            } catch (LockLostException shortLease) {
                assertThat(lock.isHeldByCurrentThread()).isFalse();
                try {
                    lock.unlock();
                } catch (IllegalMonitorStateException ended) {
                    assertThatThrownBy(lock::token).isExactlyInstanceOf(IllegalMonitorStateException.class);
                }
            }
        }
    }

    @Test
    void aMemberThatStartsFromItsSnapshotHasTheDigestOfTheOther() throws IOException {
        Coordination first = start(member(1, 2, "n"));
        Coordination second = start(member(2, 2, "n"));
        takeAndRelease(second);
        second.node().orElseThrow().takeSnapshot().join();
        second.close();
        takeAndRelease(start(member(2, 2, "n")));
        assertThat(first.node()
                        .orElseThrow()
                        .compareStates(Duration.ofMinutes(1))
                        .join()
                        .equal())
                .hasSize(2);
    }

    @Test
    void remoteClientsKeepTheirLocksAndWaitsWhenTheLeaderStops() throws Exception {
        Coordination holder = start(patient().connectTo(addresses.subList(3, 6)));
        Coordination waiter = start(patient().connectTo(addresses.subList(3, 6)));
        assertThat(holder.status().connected()).isFalse();
        List<Coordination> members =
                List.of(start(member(1, 3, "n")), start(member(2, 3, "n")), start(member(3, 3, "n")));
        hold(holder.lock("a"));
        long token = holder.lock("a").token();
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        waiter.map("m").listen((key, value) -> heard.add(key + "=" + value));
        holder.map("m").owned().put("holder", "up");
        assertThat(heard.take()).isEqualTo("holder=up");
        CompletableFuture<Long> next = onThread("waiter", () -> takeAndRelease(waiter));
        Eventually.claims(members.get(0), 2);

        until(() -> members.stream().anyMatch(member -> {
            boolean leads = member.node().orElseThrow().status().raft().leads();
            if (leads) {
                member.close();
            }
            return leads;
        }));
        assertThat(holder.counter("c").addAndGet(1)).isOne();
        assertThat(holder.lock("a").token()).isEqualTo(token);
        assertThat(next).isNotDone();
        holder.lock("a").unlock();
        assertThat(next.get()).isGreaterThan(token);
        holder.map("m").remove("holder");
        assertThat(heard.take()).isEqualTo("holder=null");
    }

    private Path backUp(Coordination member) throws Exception {
        return Files.write(rig.path("backup"), Outcomes.backUp(member.node().orElseThrow()));
    }

    /** The wait after a restore is the time to live, so it is short here, and no step needs a lease to last. */
    @Test
    void tokensAndIdsGrowAfterARollbackAndInNewGroupsFromOneBackup() throws Exception {
        Coordination member = start(member(1, 1, "old").timeToLive(Duration.ofSeconds(2)));
        member.counter("c").addAndGet(7);
        Path backup = backUp(member);
        List<Long> tokens = new ArrayList<>();
        List<Long> ids = new ArrayList<>();
        LongSupplier source = member.counter("ids").ids(1);
        ids.add(source.getAsLong());
        member.counter("c").addAndGet(1);
        IntStream.range(0, 20).forEach(i -> tokens.add(takeAndRelease(member)));
        rollBack(member, backup);
        tokens.add(takeAndRelease(member));
        ids.add(source.getAsLong());
        assertThat(member.counter("c").get()).isEqualTo(7);
        member.close();
        for (String folder : List.of("second", "third")) {
            Coordination again = start(member(1, 1, folder).node(node -> node.initialState(backup)));
            Outcomes.until(() -> String.valueOf(again.status().problem()).contains("call endWait()"));
            assertThat(again.lock("a").tryLock()).isFalse();
            again.endWait();
            tokens.add(takeAndRelease(again));
            assertThat(again.status().problem()).isNull();
            ids.add(again.counter("ids").ids(1_000).getAsLong());
            again.close();
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        assertThat(ids).isSorted().doesNotHaveDuplicates().startsWith(1L, 2L);
    }

    private static void rollBack(Coordination member, Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            member.node().orElseThrow().rollBack(in, Duration.ofMinutes(1));
        }
    }

    @Test
    void withoutAGroupEachCallEndsAndSaysWhy() throws Exception {
        for (CoordinationBuilder builder : List.of(member(1, 3, "n"), patient().connectTo(addresses.subList(5, 6)))) {
            Coordination lonely = start(builder.requestTimeout(Duration.ofSeconds(1)));
            assertThat(lonely.lock("a").tryLock()).isFalse();
            assertThat(lonely.status().connected()).isFalse();
            assertThatThrownBy(() -> lonely.counter("c").addAndGet(1))
                    .isInstanceOfSatisfying(
                            RaftException.class,
                            why -> assertThat(why.safeToRetry()).isTrue());
            assertThatThrownBy(() -> lonely.map("m").owned().put("k", "v")).hasMessageContaining("majority");
        }
    }

    @Test
    void wrongSettingsFailAtTheStartAndLeaveNothingOpen() throws Exception {
        assertThatThrownBy(Coordination.builder()::start).hasMessageContaining("no way to find its group");
        assertThatThrownBy(member(1, 1, "n").alone()::start).hasMessageContaining("alone contradicts directory");
        assertThatThrownBy(member(1, 1, "n").connectTo(addresses)::start).hasMessageContaining("ignores directory");
        assertThatThrownBy(patient().connectTo(addresses).newGroupWait(Duration.ZERO)::start)
                .hasMessageContaining("Remove newGroupWait");
        assertThatThrownBy(member(1, 1, "n").clientPortOffset(5)::start)
                .hasMessageContaining("Remove clientPortOffset");
        assertThatThrownBy(patient().alone().clientTls(RemoteTls.trusting(rig.path("ca.crt")))::start)
                .hasMessageContaining("remove clientTls");
        assertThatThrownBy(() -> patient().timeToLive(Duration.ofMillis(999)))
                .hasMessageContaining("timeToLive is PT0.999S");
        assertThatThrownBy(member(1, 1, "n").serveClients(addresses.get(0))::start)
                .hasMessageContaining("Cannot listen");
        assertThat(takeAndRelease(start(member(1, 1, "n")))).isPositive();
        assertThat(takeAndRelease(start(patient().alone()))).isPositive();
    }

    @Test
    void aNewGroupWaitsForTheHoldersOfALostOne() throws Exception {
        Coordination lost = start(member(1, 1, "lost"));
        FencedLock old = start(patient().connectTo(addresses.subList(3, 4))).lock("a");
        hold(old);
        lost.close();
        // At the previous address, the holder would find the new group within seconds, and release its lock.
        Coordination next = start(withDefaultWait("new").serveClients(addresses.get(4)));
        next.map("m").owned().put("k", "v");
        assertThat(next.lock("a").tryLock()).isFalse();
        assertThat(old.isHeldByCurrentThread()).isTrue();
        assertThat(next.status().problem()).contains("endWait()");
    }

    private CoordinationBuilder withDefaultWait(String data) {
        return Coordination.builder()
                .timeToLive(Duration.ofHours(1))
                .requestTimeout(Duration.ofMinutes(1))
                .self(1, addresses.get(0))
                .directory(rig.path(data));
    }

    @Test
    void aLoneMemberAndARestartedGroupDoNotWait() throws Exception {
        try (Coordination lone = start(withDefaultWait("n"))) {
            until(() -> lone.status().connected());
        }
        assertThat(takeAndRelease(start(withDefaultWait("n").serveClients(addresses.get(3)))))
                .isPositive();
        CoordinationBuilder listed = Coordination.builder()
                .timeToLive(Duration.ofHours(1))
                .members("127.0.0.1:" + FreePorts.takeRange(101))
                .directory(rig.path("listed"));
        assertThat(takeAndRelease(start(listed))).isPositive();
    }

    @Test
    void aMemberRepeatsAWriteAfterItsRestart() throws Exception {
        Coordination other = start(member(2, 2, "n"));
        Coordination last = start(member(1, 2, "n"));
        last.map("m").put("k", "run");
        other.close();
        last.close();
        // This run never has a leader, so the write reaches no log.
        try (Coordination cutOff = start(member(1, 2, "n").gracePeriod(Duration.ZERO))) {
            cutOff.map("m").compareAndSetLater("k", "run", null);
        }
        start(member(2, 2, "n"));
        // The read can complete before the answer to the write, for which the close waits.
        try (Coordination again = start(member(1, 2, "n").gracePeriod(Duration.ofMinutes(1)))) {
            until(() -> again.map("m").get("k") == null);
        }
        assertThat(rig.path("n1/repeated-writes")).doesNotExist();
    }

    @Test
    void workThatOutlastsTheGracePeriodIsNotifiedAndItsLockStaysTaken() throws Exception {
        Coordination other = start(member(1, 1, "n"));
        Coordination closing =
                start(patient().connectTo(addresses.subList(3, 4)).gracePeriod(Duration.ofMillis(50)));
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch notified = new CountDownLatch(2);
        closing.schedule("job", Duration.ofMillis(1), (due, token) -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                notified.countDown();
            }
        });
        begun.await();
        hold(closing.lock("a"));
        closing.lock("a").onLost(notified::countDown);
        onThread("close", Executors.callable(() -> closing.close())).get();
        notified.await();
        assertThat(other.lock("a").tryLock()).isFalse();
    }
}
