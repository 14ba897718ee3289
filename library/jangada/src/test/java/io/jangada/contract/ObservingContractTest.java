package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.idOf;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SnapshotMeta;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The promises of {@code docs/library/observing.md}. */
@Timeout(180)
@Isolated("The settings of JFR apply to the whole JVM")
final class ObservingContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    @Test
    void theStatusAndTheProgressDescribeTheGroup() throws Exception {
        Trio<String> group = nodes.trio();
        long index =
                group.follower().proposeForPosition(bytes("a")).get().position().index();
        until(() -> group.follower().status().appliedIndex() >= index);
        RaftStatus follower = group.follower().status().raft();
        assertThat(follower.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(follower.leader()).isEqualTo(idOf(group.leader()));
        assertThat(group.follower().progress()).isEmpty();
        assertThat(group.follower().sinceLeaderContact()).isPresent();
        assertThat(group.leader().sinceLeaderContact()).contains(Duration.ZERO);
        until(() -> group.leader().progress().stream()
                        .filter(peer -> peer.matchIndex() >= index)
                        .count()
                == 2);
        assertThat(group.leader().progress())
                .extracting(PeerProgress::node)
                .containsExactlyInAnyOrder(idOf(group.follower()), idOf(group.third()));
    }

    @Test
    void anObserverGetsOnlyItsTypeOfEventsUntilItIsClosed() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        BlockingQueue<NodeEvent.SnapshotTaken> snapshots = new LinkedBlockingQueue<>();
        List<NodeEvent> all = new CopyOnWriteArrayList<>();
        Observation observation = node.observe(NodeEvent.SnapshotTaken.class, snapshots::add);
        node.observe(NodeEvent.class, all::add);
        MembershipAt changed = change(node, new MembershipStep.AddLearner(NodeId.of(2), nodes.info(2)));
        SnapshotMeta first = node.takeSnapshot().get();
        assertThat(snapshots.take().snapshot()).isEqualTo(first);
        observation.close();
        propose(node, "a");
        long second = node.takeSnapshot().get().index();
        until(() -> all.stream()
                .anyMatch(event -> event instanceof NodeEvent.SnapshotTaken taken && taken.index() == second));
        assertThat(snapshots).isEmpty();
        assertThat(all)
                .anyMatch(event -> event instanceof NodeEvent.MembershipChanged it
                        && it.membership().equals(changed));
    }

    @Test
    void allNodesReportTheNextLeader() throws Exception {
        Trio<String> group = nodes.trio();
        long term = group.leader().status().raft().term();
        NodeId next = idOf(group.follower());
        CountDownLatch reported = new CountDownLatch(3);
        group.all()
                .forEach(node -> node.observe(NodeEvent.LeaderChanged.class, event -> {
                    if (event.leader().equals(next) && event.term() > term) {
                        reported.countDown();
                    }
                }));
        assertThat(group.leader().transferLeadership(next, MINUTE).get()).isEqualTo(next);
        reported.await();
    }

    @Test
    void aMetricsListenerCountsEachCommand() throws Exception {
        RaftNode<String> node = nodes.single(new WordList());
        AtomicInteger completed = new AtomicInteger();
        node.addMetricsListener(new MetricsListener() {
            @Override
            public void commandsCompleted(int commands, long nanos) {
                completed.addAndGet(commands);
            }
        });
        for (int i = 0; i < 10; i++) {
            propose(node, "a");
        }
        until(() -> completed.get() >= 10);
        assertThat(completed).hasValue(10);
    }

    @Test
    void aFlightRecordingHasTheEventsOfACommand(@TempDir Path folder) throws Exception {
        List<String> names = List.of("io.jangada.CommandBatch", "io.jangada.LogWrite", "io.jangada.ApplyBatch");
        try (Recording recording = new Recording()) {
            names.forEach(name -> recording.enable(name).withThreshold(Duration.ZERO));
            recording.start();
            try (RaftNode<String> node = nodes.single(new WordList())) {
                for (int i = 0; i < 10; i++) {
                    propose(node, "a");
                }
            }
            recording.dump(folder.resolve("node.jfr"));
        }
        assertThat(RecordingFile.readAllEvents(folder.resolve("node.jfr")))
                .extracting(event -> event.getEventType().getName())
                .containsAll(names);
    }
}
