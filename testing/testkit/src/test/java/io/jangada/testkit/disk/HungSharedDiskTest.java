package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.HostEnvironment;
import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.WorkerPool;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HungSharedDiskTest {
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aHostClosesAndFailsItsCommandsWhileItsLogHangs() throws Exception {
        SimDisk disk = new SimDisk("shared");
        WorkerPool pool = WorkerPool.start("hung", new WorkerPool.Sizes(1, 1, 1));
        List<CompletableFuture<?>> commands = new ArrayList<>();
        try (RaftHost host = RaftHost.builder()
                .self(NodeId.of(1), "n1:1")
                .network(new LocalNetwork())
                .environment(new OnOneDisk(disk, pool, new Random(1)))
                .start()) {
            List<RaftNode<?>> nodes = new ArrayList<>();
            for (int id = 1; id <= 20; id++) {
                RaftNode<?> node = host.group(new GroupId(id), (index, term, command) -> index)
                        .requestTimeout(Duration.ofMinutes(5))
                        .start();
                node.propose(new byte[1]).join();
                nodes.add(node);
            }
            disk.setHung(Set.of(DiskOperation.FORCE));
            nodes.forEach(node -> commands.add(node.propose(new byte[1])));
            disk.awaitHanging();
        } finally {
            disk.setHung(Set.of());
        }
        assertThat(commands).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private record OnOneDisk(Disk openLog, WorkerPool pool, Random random) implements HostEnvironment {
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
            return Clock.SYSTEM;
        }

        @Override
        public long newSeed() {
            return random.nextLong();
        }

        @Override
        public long newIncarnation() {
            return random.nextLong();
        }

        @Override
        public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
            return SharedTransport.start(self, transport, timing, parts, pool, clock());
        }

        @Override
        public void start(LocalNode<?> node) {
            node.start(pool);
        }

        @Override
        public boolean ownsCurrentThread() {
            return pool.ownsCurrentThread();
        }

        @Override
        public void close() {
            pool.close();
        }
    }
}
