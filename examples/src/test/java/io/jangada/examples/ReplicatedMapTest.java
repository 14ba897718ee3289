package io.jangada.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.jangada.api.error.RaftException;
import io.jangada.seeds.Seeds;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.cluster.TestCluster;
import io.jangada.testkit.machine.StateMachineSimulator;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests a state machine on real nodes in one JVM. The page docs/library/state-machines.md explains these tests. */
class ReplicatedMapTest {
    @Test
    void valuesSurviveTheLossOfTheLeader() {
        try (var cluster = TestCluster.of(3, ReplicatedMap::new)) {
            cluster.propose("color=red");
            cluster.leader().kill();
            cluster.verify(map -> assertEquals("red", map.get("color")));
        }
    }

    @Test
    void aNodeCatchesUpAfterAPartition() {
        try (var cluster = TestCluster.of(3, ReplicatedMap::new)) {
            var lonely = cluster.leader();
            lonely.isolate();
            assertEquals("", cluster.propose("color=red"));
            assertThrows(RaftException.class, () -> lonely.propose("color=blue"));
            cluster.heal();
            lonely.verify(map -> assertEquals("red", map.get("color")));
            cluster.assertReplicasEqual();
        }
    }

    private static byte[] randomCommand(Random random) {
        String command = "key" + random.nextInt(9) + "=" + random.nextInt();
        return command.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void replicasStayEqual() {
        StateMachineSimulator.of(ReplicatedMap::new, ReplicatedMapTest::randomCommand)
                .run();
    }

    @Test
    void replicasStayEqualWithSessions() {
        StateMachineSimulator.of(
                        () -> new SessionStateMachine<>(new ReplicatedMap(), ResultCodec.TEXT),
                        ReplicatedMapTest::randomCommand)
                .run(1, Seeds.count(10));
    }
}
