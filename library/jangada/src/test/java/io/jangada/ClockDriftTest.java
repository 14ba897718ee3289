package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.Worker;
import io.jangada.rig.RealRig;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The setting of the builders decides how long a leader answers lease reads without its follower. */
final class ClockDriftTest {
    private long nowNanos;

    @Test
    void theDefaultLeaseLastsNineTenthsOfTheElectionTimeout() throws IOException {
        assertThat(leasePercent(host -> host, group -> group)).isEqualTo(90);
    }

    @Test
    void theValueOfTheHostShortensTheLease() throws IOException {
        assertThat(leasePercent(host -> host.clockDriftPercent(40), group -> group))
                .isEqualTo(60);
    }

    @Test
    void theValueOfTheNodeReplacesThatOfTheHost() throws IOException {
        assertThat(leasePercent(host -> host.clockDriftPercent(40), group -> group.clockDriftPercent(25)))
                .isEqualTo(75);
    }

    @Test
    void aValueOutsideTheRangeIsRejectedAtOnce() {
        for (int percent : new int[] {-1, 51}) {
            String message = "clockDriftPercent is " + percent + "; it must be from 0 to 50";
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Jangada.builder(new Lines()).clockDriftPercent(percent))
                    .withMessage(message);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftHost.builder().clockDriftPercent(percent))
                    .withMessage(message);
        }
    }

    /** Returns the length of a lease in percent of the shortest election timeout. */
    private int leasePercent(UnaryOperator<HostBuilder> onHost, UnaryOperator<Jangada<?>> onGroup) throws IOException {
        LocalNetwork network = new LocalNetwork();
        List<SteppedHost> hosts = List.of(new SteppedHost(1), new SteppedHost(2));
        try (RealRig rig = RealRig.local()) {
            List<RaftNode<?>> nodes = new ArrayList<>();
            for (SteppedHost stepped : hosts) {
                RaftHost host = rig.start(onHost.apply(RaftHost.builder())
                        .self(NodeId.of(stepped.id), "127.0.0.1:" + stepped.id)
                        .network(network)
                        .environment(stepped));
                nodes.add(onGroup.apply(host.group(GroupId.FIRST, new Lines()))
                        .peer(NodeId.of(3 - stepped.id), "127.0.0.1:" + (3 - stepped.id))
                        .leaseReads(true)
                        .start());
            }
            long percentNanos = Timing.DEFAULT.electionTimeoutMinNanos() / 100;
            for (int i = 0; i < 1_000; i++) {
                nowNanos += percentNanos;
                run(hosts);
            }
            int leader = nodes.get(0).status().raft().leads() ? 0 : 1;
            nowNanos += percentNanos;
            CompletableFuture<Long> read = nodes.get(leader).readBarrier();
            run(hosts);
            assertThat(read).isCompleted();

            // The follower has confirmed the lease at this time, and does not run again.
            int percent = 0;
            while (read.isDone() && percent < 100) {
                percent++;
                nowNanos += percentNanos;
                read = nodes.get(leader).read(ReadLevel.LEASE, () -> 0L);
                run(List.of(hosts.get(leader)));
            }
            return percent;
        }
    }

    private void run(List<SteppedHost> hosts) {
        for (int round = 0; round < 5; round++) {
            hosts.forEach(host -> host.workers.forEach(worker -> worker.runOnce(nowNanos)));
        }
    }

    /** A host in memory whose workers run only when the test calls them. */
    private final class SteppedHost implements HostEnvironment {
        final int id;
        final List<Worker> workers = new ArrayList<>();

        SteppedHost(int id) {
            this.id = id;
        }

        @Override
        public Disk openCatalog() {
            return new MemoryDisk();
        }

        @Override
        public Disk open(GroupId group) {
            return new MemoryDisk();
        }

        @Override
        public void delete(GroupId group) {}

        @Override
        public Clock clock() {
            return () -> nowNanos;
        }

        @Override
        public long newSeed() {
            return id;
        }

        @Override
        public long newIncarnation() {
            return id;
        }

        @Override
        public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
            SharedTransport shared = SharedTransport.assemble(self, transport, timing, parts, clock(), id);
            workers.addAll(shared.workers());
            return shared;
        }

        @Override
        public void start(LocalNode<?> node) {
            workers.addAll(node.workers());
        }

        @Override
        public boolean ownsCurrentThread() {
            return false;
        }

        @Override
        public void close() {}
    }
}
