package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts the leader again and again while clients write to all members. */
@Timeout(240)
class RollingRestartTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final AtomicLong written = new AtomicLong();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean writing = true;

    @Test
    void noWriteFailsAndEachStopLeavesALeader(@TempDir Path folder) throws Exception {
        try (TestServers servers = new TestServers(folder, 3, Map.of(Setting.ELECTION_TIMEOUT, "3000"))) {
            servers.start(0, 1, 2);
            List<Thread> writers = IntStream.range(0, 6)
                    .mapToObj(first -> new Thread(() -> write(servers, first)))
                    .toList();
            writers.forEach(Thread::start);
            try {
                for (int round = 0; round < 3; round++) {
                    awaitWrites();
                    restartLeader(servers);
                }
                awaitWrites();
            } finally {
                writing = false;
                for (Thread writer : writers) {
                    writer.join();
                }
            }
            assertThat(failures).isEmpty();
            assertThat(versionAt(servers, 0)).isEqualTo(written.get());
        }
    }

    private static void restartLeader(TestServers servers) {
        int leader = 0;
        StatusResponse before = status(servers, leader);
        while (before.getLeader() != before.getHeader().getMemberId()) {
            leader = (leader + 1) % 3;
            before = status(servers, leader);
        }
        servers.stop(leader);
        assertThat(List.of(status(servers, (leader + 1) % 3), status(servers, (leader + 2) % 3)))
                .anyMatch(after -> after.getLeader() == after.getHeader().getMemberId());
        servers.start(leader);
        assertThat(versionAt(servers, leader)).isPositive();
    }

    private static StatusResponse status(TestServers servers, int member) {
        return servers.endpoint(member).maintenance().withWaitForReady().status(StatusRequest.getDefaultInstance());
    }

    private static long versionAt(TestServers servers, int member) {
        return servers.endpoint(member)
                .kv()
                .withWaitForReady()
                .range(RangeRequest.newBuilder().setKey(KEY).build())
                .getKvs(0)
                .getVersion();
    }

    private void awaitWrites() throws InterruptedException {
        long enough = written.get() + 100;
        while (written.get() < enough) {
            Thread.sleep(10);
        }
    }

    /** Writes as the clients of etcd do: only a call that was never sent goes to the next member. */
    private void write(TestServers servers, int first) {
        int member = first % 3;
        ServerEndpoint endpoint = servers.endpoint(member);
        while (writing) {
            try {
                endpoint.kv().put(PutRequest.newBuilder().setKey(KEY).build());
                written.incrementAndGet();
            } catch (StatusRuntimeException e) {
                if (!CallProblem.neverSent(e)) {
                    failures.add("n" + (member + 1) + ": " + e.getStatus());
                }
                member = (member + 1) % 3;
                endpoint = servers.endpoint(member);
            }
        }
    }
}
