package io.jangada.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateComparison;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures the commands that one comparison displaces, with three members in this process. Phases without comparisons
 * alternate with phases of continuous ones, because the cost of a single one is below the noise.
 */
@Tag("long")
final class ComparisonCostTest {
    private static final int KEYS = Integer.getInteger("keys", 300_000);
    private static final long PHASE_NANOS =
            Duration.ofMillis(Long.getLong("phase.millis", 4_000)).toNanos();
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final List<RaftNode<String>> nodes = new ArrayList<>();
    private final Random random = new Random(1);
    private long commands;
    private int comparisons;

    @Test
    void measure() throws IOException {
        try (RocksStore store = RocksStore.open(rig.path("state"))) {
            try {
                start(store);
                nodes.get(0).readBarrier().join();
                report(nodes.get((int) nodes.get(0).status().raft().leader().value() - 1));
            } finally {
                nodes.forEach(RaftNode::close);
            }
        }
    }

    private void start(RocksStore store) throws IOException {
        RocksLogic<String> put = (command, data) -> {
            data.put(Arrays.copyOf(command, Long.BYTES), command);
            return "";
        };
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(
                    rig.member(id, 3, store.open(new GroupId(id), put)).requestTimeout(LIMIT)));
        }
    }

    private void report(RaftNode<String> leader) {
        while (commands < KEYS) {
            write(leader);
        }
        runPhase(leader, true);
        comparisons = 0;
        double[] seconds = new double[2];
        double[] done = new double[2];
        for (int kind : List.of(0, 1, 1, 0, 0, 1, 1, 0, 0, 1, 1, 0)) {
            long before = commands;
            seconds[kind] += runPhase(leader, kind == 1) / 1e9;
            done[kind] += (double) (commands - before);
        }
        double each = seconds[1] / comparisons;
        double loss = 1 - done[1] / seconds[1] / (done[0] / seconds[0]);
        System.out.printf(
                "%d keys: %.0f commands/s without comparisons, %.0f with continuous ones of %.2f s each.%n"
                        + "One comparison a minute costs %.2f %% of the rate.%n",
                KEYS, done[0] / seconds[0], done[1] / seconds[1], each, 100 * loss * each / 60);
    }

    private long runPhase(RaftNode<String> leader, boolean compares) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < PHASE_NANOS) {
            write(leader);
            if (compares) {
                CompletableFuture<StateComparison> result = leader.compareStates(LIMIT);
                while (!result.isDone()) {
                    write(leader);
                }
                assertThat(result.join().suspects()).isEmpty();
                assertThat(result.join().decided()).isTrue();
                comparisons++;
            }
        }
        return System.nanoTime() - startNanos;
    }

    private void write(RaftNode<String> leader) {
        List<byte[]> batch = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            byte[] command = new byte[100];
            random.nextBytes(command);
            batch.add(ByteBuffer.wrap(command).putLong(commands++ % KEYS).array());
        }
        leader.proposeAll(batch).forEach(CompletableFuture::join);
    }
}
