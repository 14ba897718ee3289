package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.KeyValueStore;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.Operation;
import io.jangada.testkit.history.RevisionOrder;
import io.jangada.testkit.history.VersionedRegisterModel;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Get;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks a cluster after a {@link Workload}: the history is linearizable, and all nodes have the same state. */
final class Verdict {
    private static final Duration READ_LIMIT = Duration.ofSeconds(60);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);

    private Verdict() {}

    /**
     * Reads every key of these rounds at every member. The history contains these reads, so its check finds lost
     * writes.
     */
    static void readEverything(MemberChannels channels, HistoryRecorder<Op, Answer> recorder, int client, int rounds) {
        RecordingClient reader = new RecordingClient(client, channels, recorder, READ_LIMIT);
        for (int round = 0; round < rounds; round++) {
            for (int key = 0; key < Workload.KEYS_PER_ROUND; key++) {
                for (int member = 0; member < channels.size(); member++) {
                    assertThat(reader.ask(member, new Get(Workload.key(round, key))))
                            .isPresent();
                }
            }
        }
    }

    /** Requires that the history is linearizable and that revisions are in order. */
    static void judge(HistoryRecorder<Op, Answer> recorder) {
        List<Operation<Op, Answer>> history = recorder.history();
        assertThat(new LinearizabilityChecker<>(new VersionedRegisterModel()).check(history))
                .satisfies(result -> assertThat(result.linearizable())
                        .as(result.explanation())
                        .isTrue());
        assertThat(RevisionOrder.violations(history)).isEmpty();
    }

    /** Stops all nodes regularly and requires that their stores have the same content, with all versions. */
    static void stopAndCompare(RealCluster cluster) throws IOException {
        for (ServerNode node : cluster.nodes()) {
            assertThat(node.stop(STOP_LIMIT))
                    .as("exit code of %s; its log:%n%s", node.name(), node.log())
                    .isZero();
        }
        Set<Long> hashes = new HashSet<>();
        Set<Long> revisions = new HashSet<>();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            try (KeyValueStore store = KeyValueStore.onDisk(cluster.storeOf(node))) {
                hashes.add(store.stateHash());
                revisions.add(store.revision());
            }
        }
        assertThat(revisions).as("revisions of the stores").hasSize(1);
        assertThat(hashes).as("state hashes of the stores").hasSize(1);
    }
}
