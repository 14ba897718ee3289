package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of two voters restarts alone, so it has no leader. */
@Timeout(120)
class LocalReadAfterRestartTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private RaftNode<String> start(int id, Lines lines) throws IOException {
        return rig.member(id, 2, lines).start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstReadIncludesAllAppliedCommands(boolean withSnapshot) throws IOException {
        try (RaftNode<String> one = start(1, new Lines());
                RaftNode<String> two = start(2, new Lines())) {
            StableLeader.await(List.of(one, two));
            two.propose("a".getBytes(StandardCharsets.UTF_8)).join();
            one.readBarrier().join();
            if (withSnapshot) {
                one.takeSnapshot().join();
            }
            one.propose("b".getBytes(StandardCharsets.UTF_8)).join();
        }
        Lines lines = new Lines();
        try (RaftNode<String> alone = start(1, lines)) {
            assertThat(alone.read(ReadLevel.LOCAL, lines::all).join()).containsExactly("a", "b");
        }
    }
}
