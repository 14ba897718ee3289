package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills nodes with {@code kill -9} under load: the leader, a majority, all nodes, and one node whose log is then
 * damaged. No acknowledged write may be lost.
 */
@Tag("process")
final class CrashLoopTest {
    private static final int CLIENTS = 12;
    private static final long CHANGES_BETWEEN = 50;
    private static final Duration COME_BACK_LIMIT = Duration.ofSeconds(60);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);
    /** Small limits, so that the nodes take snapshots and compact their logs between the crashes. */
    private static final List<String> SMALL_LOG =
            List.of("--snapshot-count", "300", "--snapshot-catchup-entries", "50");

    private final Path folder;
    private final List<Duration> failovers = new ArrayList<>();
    private final List<Duration> comebacks = new ArrayList<>();
    private int damaged;
    private int refused;

    CrashLoopTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(value = 600, unit = TimeUnit.SECONDS)
    void oneCrashOfEachKind() throws IOException {
        run(4);
    }

    @Test
    @Tag("long")
    @Timeout(value = 3_600, unit = TimeUnit.SECONDS)
    void threeHundredCrashes() throws IOException {
        run(300);
    }

    private void run(int rounds) throws IOException {
        HistoryRecorder<Op, Answer> recorder = new HistoryRecorder<>(System::nanoTime);
        Random random = new Random(rounds);
        try (RealCluster cluster = RealCluster.start(3, 0, folder, SMALL_LOG);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            try (Workload load = Workload.start(channels, recorder, CLIENTS, CALL_LIMIT)) {
                for (int round = 0; round < rounds; round++) {
                    load.beginRound(round);
                    awaitChanges(cluster, load);
                    switch (round % 4) {
                        case 0 -> killSeveral(cluster, channels, 3, random);
                        case 1 -> killSeveral(cluster, channels, 2, random);
                        case 2 -> damageOne(cluster, channels, load, random);
                        default -> killLeader(cluster, channels, random);
                    }
                }
                awaitChanges(cluster, load);
                load.stop();
            }
            Verdict.readEverything(channels, recorder, CLIENTS, rounds);
            Verdict.judge(recorder);
            report(rounds, recorder);
            Verdict.stopAndCompare(cluster);
        }
    }

    /** Kills the leader and starts it again when another member has acknowledged a write. */
    private void killLeader(RealCluster cluster, MemberChannels channels, Random random) {
        int leader = cluster.awaitLeader(channels, COME_BACK_LIMIT);
        ServerNode node = cluster.nodes().get(leader);
        long killed = System.nanoTime();
        node.kill9();
        int survivor = (leader + 1 + random.nextInt(2)) % 3;
        Waiting.until(
                "a put at " + cluster.nodes().get(survivor).name() + " after " + node.name() + " was killed",
                COME_BACK_LIMIT,
                () -> probe(channels, survivor),
                cluster::logs);
        failovers.add(Duration.ofNanos(System.nanoTime() - killed));
        node.start();
        comebacks.add(Waiting.until(node.name() + " serves again", COME_BACK_LIMIT, node::isServing, cluster::logs));
        channels.connectAgain(leader);
    }

    private static boolean probe(MemberChannels channels, int member) {
        try {
            ByteString probe = ByteString.copyFromUtf8("probe");
            channels.kv(member, CALL_LIMIT)
                    .put(PutRequest.newBuilder().setKey(probe).setValue(probe).build());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** Kills this many random nodes at once and starts them again. */
    private static void killSeveral(RealCluster cluster, MemberChannels channels, int count, Random random) {
        List<Integer> victims = new ArrayList<>(List.of(0, 1, 2));
        Collections.shuffle(victims, random);
        victims = victims.subList(0, count);
        victims.forEach(victim -> cluster.nodes().get(victim).kill9());
        victims.forEach(victim -> cluster.nodes().get(victim).start());
        cluster.awaitServing(COME_BACK_LIMIT);
        victims.forEach(channels::connectAgain);
    }

    /**
     * Damages the log of a killed node while the others work: flips bits, overwrites sectors with random data, or
     * truncates files. The node must recover, or report the damaged file and what to do.
     */
    private void damageOne(RealCluster cluster, MemberChannels channels, Workload load, Random random)
            throws IOException {
        int victim = random.nextInt(3);
        ServerNode node = cluster.nodes().get(victim);
        node.kill9();
        FileDamage damage = FileDamage.inLogOf(cluster.dataOf(victim).resolve("raft"), random);
        awaitChanges(cluster, load);
        int before = node.log().length();
        node.start();
        Waiting.until(
                node.name() + " serves or reports the damage: " + damage,
                COME_BACK_LIMIT,
                () -> node.isServing() || !node.isRunning(),
                cluster::logs);
        if (!node.isRunning()) {
            String said = node.log().substring(before);
            assertThat(node.awaitEnd(COME_BACK_LIMIT)).as(said).isNotZero();
            assertThat(said)
                    .as("output of %s after damage: %s", node.name(), damage)
                    .contains(cluster.dataOf(victim).getFileName().toString())
                    .contains(damage.file().getFileName().toString());
            refused++;
            // The failed start has changed nothing, so an operator can restore the file from a copy.
            damage.undo();
            node.start();
            Waiting.until(node.name() + " serves again", COME_BACK_LIMIT, node::isServing, cluster::logs);
        }
        damaged++;
        channels.connectAgain(victim);
    }

    private static void awaitChanges(RealCluster cluster, Workload load) {
        long enough = load.acknowledgedChanges() + CHANGES_BETWEEN;
        Waiting.until(
                CHANGES_BETWEEN + " acknowledged changes",
                COME_BACK_LIMIT,
                () -> load.acknowledgedChanges() >= enough,
                cluster::logs);
    }

    private void report(int rounds, HistoryRecorder<Op, Answer> recorder) {
        System.out.printf(
                "CrashLoopTest: %d rounds under %d clients: %d operations, %d answered; %d damaged logs, of which %d"
                        + " were reported%n",
                rounds, CLIENTS, recorder.invocations(), recorder.successes(), damaged, refused);
        System.out.println("  from the kill of the leader to the next acknowledged put: " + distribution(failovers));
        System.out.println("  from the start of the killed leader until it serves: " + distribution(comebacks));
    }

    private static String distribution(List<Duration> times) {
        List<Long> sorted = times.stream().map(Duration::toMillis).sorted().toList();
        return sorted.isEmpty()
                ? "none"
                : "median " + sorted.get(sorted.size() / 2) + " ms, least " + sorted.get(0) + " ms, most "
                        + sorted.get(sorted.size() - 1) + " ms";
    }
}
