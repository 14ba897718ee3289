package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.VersionedRegisterModel;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader that is disconnected or receives nothing returns no stale data. All tests use one cluster of real processes,
 * with a proxy on every link, and leave it healthy.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@Tag("process")
final class PartitionTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    /** The limit for requests to a disconnected node, short because they get no answer. */
    private static final Duration SHORT = Duration.ofMillis(500);

    private static final Duration CALL = Duration.ofSeconds(3);
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final RealCluster cluster;
    private final MemberChannels channels;

    PartitionTest(@TempDir Path folder) {
        cluster = RealCluster.startWithLinks(3, folder);
        channels = new MemberChannels(cluster.endpoints());
        put(0, "first", LONG);
    }

    @BeforeEach
    void allMembersServe() {
        cluster.heal();
        Waiting.until("all members return the same value", LONG, this::allReadTheSame, cluster::logs);
    }

    @AfterAll
    void end() {
        channels.close();
        cluster.close();
    }

    @Test
    void historiesThroughAPartitionAreLinearizable() {
        HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
        try (Workload load = Workload.start(channels, recorder, 8, SHORT)) {
            for (int round = 0; round < 2; round++) {
                load.beginRound(round);
                awaitChanges(load, 50);
                cluster.isolate(cluster.awaitLeader(channels, LONG));
                awaitChanges(load, 50);
                cluster.heal();
                awaitChanges(load, 50);
            }
            load.stop();
        }
        assertThat(new LinearizabilityChecker<>(new VersionedRegisterModel()).check(recorder.history()))
                .satisfies(result -> assertThat(result.linearizable())
                        .as(result.explanation())
                        .isTrue());
    }

    /**
     * The messages of the leader still arrive, so the others start no election. The leader must step down because it
     * receives no responses (check-quorum).
     */
    @Test
    void aLeaderThatReceivesNothingStepsDown() {
        int old = cluster.awaitLeader(channels, LONG);
        int other = (old + 1) % 3;
        put(other, "before", LONG);
        cluster.blockIncoming(old);
        Waiting.until("the other members accept writes", LONG, () -> canPut(other, "after"), cluster::logs);
        cluster.heal();
        Waiting.until("all members return the same value", LONG, this::allReadTheSame, cluster::logs);
        assertThat(read(old, LONG)).isEqualTo("after");
    }

    private void awaitChanges(Workload load, long changes) {
        long enough = load.acknowledgedChanges() + changes;
        Waiting.until(changes + " changes", LONG, () -> load.acknowledgedChanges() >= enough, cluster::logs);
    }

    private boolean canPut(int member, String value) {
        try {
            put(member, value, CALL);
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private boolean allReadTheSame() {
        try {
            List<String> values = new ArrayList<>();
            for (int member = 0; member < channels.size(); member++) {
                values.add(read(member, CALL));
            }
            return values.stream().distinct().count() == 1;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private void put(int member, String value, Duration limit) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        assertThat(channels.kv(member, limit).put(request).getHeader().getRevision())
                .isPositive();
    }

    private String read(int member, Duration limit) {
        RangeRequest request = RangeRequest.newBuilder().setKey(KEY).build();

        return channels.kv(member, limit).range(request).getKvs(0).getValue().toStringUtf8();
    }
}
