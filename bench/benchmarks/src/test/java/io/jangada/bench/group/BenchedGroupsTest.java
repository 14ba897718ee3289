package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.Load;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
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
    void trafficCountsOnlyTheSocketsOfTheHosts() {
        String line = "ESTAB 0 0 a:1 b:2 users:((\"java\",pid=%d,fd=9)) bytes_sent:%d segs_out:9 data_segs_out:3 x";

        double bytes = SentTraffic.parse(
                List.of(line.formatted(7, 100), line.formatted(77, 20), line.formatted(7, 1)), List.of(7L));

        assertThat(bytes).isEqualTo(101);
    }

    private record Counting(boolean leads, AtomicInteger commands) implements BenchedNode {
        Counting(boolean leads) {
            this(leads, new AtomicInteger());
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
