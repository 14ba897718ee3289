package io.jangada;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.folders.LiveFolder;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running node survives damage in its log files. */
@Timeout(120)
class DamagedEntryTest {
    private static final int COMMANDS = 40;
    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private final List<Count> machines = List.of(new Count(), new Count(), new Count());
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    @RegisterExtension
    final RealRig rig = RealRig.local();

    @AfterEach
    void stop() {
        gate.complete(true);
    }

    private void start() throws IOException {
        Map<NodeId, MemberInfo> members = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            members.put(NodeId.of(id), new MemberInfo(rig.address(id), id == 1 ? 0 : MemberInfo.NEVER_LEADS, 0));
        }
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(rig.node(id, machines.get(id - 1))
                    .membership(Membership.ofVoters(members))
                    .limits(Limits.DEFAULT.withMaxTailBytes(1))
                    .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0))));
        }
        nodes.forEach(node -> node.readBarrier().join());
    }

    /** Overwrites the first byte of this text in each file that contains it, and returns the number of these files. */
    private static int damage(Path data, String text) throws IOException {
        int damaged = 0;
        try (Stream<Path> files = LiveFolder.walk(data)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".log")).toList()) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    byte[] start = Channels.newInputStream(channel).readNBytes(1 << 20);
                    int at = new String(start, StandardCharsets.ISO_8859_1).indexOf(text);
                    damaged += at < 0 ? 0 : channel.write(ByteBuffer.allocate(1), at);
                }
            }
        }
        return damaged;
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "0, true"})
    void aNodeReplacesAnEntryThatItHasNotApplied(int victim, boolean othersCompact) throws Exception {
        start();
        RaftNode<String> damaged = nodes.get(victim);
        machines.get(victim).gate = gate;
        for (int i = 0; i < COMMANDS; i++) {
            nodes.get(1)
                    .propose(("command " + i + " ".repeat(1_000)).getBytes(StandardCharsets.US_ASCII))
                    .join();
            until(() -> gate.getNumberOfDependents() > 0);
        }
        long last = nodes.get(1).readBarrier().join();
        until(() -> damaged.status().raft().persistedIndex() >= last);
        assertThat(damage(rig.path("n" + (victim + 1)), "command 20 ")).isOne();
        for (RaftNode<String> other : nodes) {
            if (othersCompact && other != damaged) {
                other.readBarrier().join();
                other.takeSnapshot().join();
            }
        }

        gate.complete(true);

        until(() -> damaged.status().appliedIndex() >= last || damaged.status().health() == Health.FAILED);
        assertThat(damaged.<Long>read(() -> machines.get(victim).value).join()).isEqualTo(COMMANDS);
        until(() ->
                damaged.status().raft().firstIndex() > 20 && damaged.status().waitingFor() == null);
    }
}
