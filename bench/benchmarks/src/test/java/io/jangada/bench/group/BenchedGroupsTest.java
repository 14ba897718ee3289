package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BenchedGroupsTest {

    @Test
    void hostsGetClientsInProportionToTheirLeaders() {
        assertThat(HostCluster.shares(1_024, List.of(0, 1, 0))).containsExactly(0, 1_024, 0);
        assertThat(HostCluster.shares(1_024, List.of(880, 44, 76))).containsExactly(901, 45, 78);
    }

    @Test
    void fewClientsReachEachLeaderOnce() throws InterruptedException {
        List<Counting> nodes = Stream.of(true, false, true, true, true, true)
                .map(Counting::new)
                .toList();

        new BenchedGroups(List.copyOf(nodes), () -> {}).control("spread", "2 8 0 0");

        assertThat(nodes).extracting(Counting::state).containsExactly("1", "0", "1", "1", "1", "1");
    }

    @Test
    void failedCommandGoesToAnotherLeader() throws InterruptedException {
        Counting leader = new Counting(true);
        BenchedGroups groups = new BenchedGroups(List.of(new Counting(false), leader), () -> {});

        groups.propose(new byte[1]).join();

        assertThat(leader.state()).isEqualTo("1");
        assertThat(groups.control("retries", "")).isEqualTo("1");
    }

    @Test
    void aHostWithoutLeadersEndsItsLoad() throws InterruptedException {
        BenchedGroups groups = new BenchedGroups(List.of(new Counting(false)), () -> {});

        assertThat(groups.control("spread", Load.closed(2, 8, 60).toString())).isEqualTo("moved");
    }

    @Test
    void ratiosReferToOneGroupAndToJangada() {
        BusyGroups busy = new BusyGroups(1, 1, 1);
        add(busy, Library.JANGADA, 1, 1_000);
        add(busy, Library.JANGADA, 16, 400);
        add(busy, Library.JRAFT, 16, 40);

        List<List<@Nullable Object>> rows = busy.tables().get(0).rows();

        assertThat(rows.get(1)).containsExactly(16, "jangada", 400.0, 40.0, 1.0);
        assertThat(rows.get(2)).containsExactly(16, "jraft", 40.0, null, 10.0);
    }

    @Test
    void trafficCountsOnlyTheSocketsOfTheHosts() {
        String line = "ESTAB 0 0 a:1 b:2 users:((\"java\",pid=%d,fd=9)) bytes_sent:%d segs_out:9 data_segs_out:3 x";

        SentTraffic traffic = SentTraffic.parse(
                List.of(line.formatted(7, 100), line.formatted(77, 20), line.formatted(7, 1)), List.of(7L));

        assertThat(traffic).isEqualTo(new SentTraffic(101, 6));
    }

    private static void add(BusyGroups busy, Library library, int groups, double perSecond) {
        busy.add(
                new BusyGroups.Setup(library, groups),
                new BusyGroups.Outcome("", new ArrayList<>(List.of(perSecond)), new ArrayList<>()));
    }

    private record Counting(boolean leads, AtomicInteger commands) implements BenchedNode {
        Counting(boolean leads) {
            this(leads, new AtomicInteger());
        }

        @Override
        public String settings() {
            return "";
        }

        @Override
        public CompletableFuture<?> propose(byte[] command) {
            return leads
                    ? CompletableFuture.completedFuture(commands.incrementAndGet())
                    : CompletableFuture.failedFuture(new IllegalStateException("not the leader"));
        }

        @Override
        public String state() {
            return commands.toString();
        }

        @Override
        public void close() {}
    }
}
