package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DurableCounterTest {
    @Test
    void aRestartContinuesWithTheFileOrWithASnapshot(@TempDir Path folder) throws IOException {
        for (int run = 1; run <= 3; run++) {
            DurableCounter counter = new DurableCounter(folder.resolve(run < 3 ? "sum" : "empty"));
            assertThat(counter.lastApplied() > 0).isEqualTo(run == 2);
            try (RaftNode<SessionReply<String>> node = Jangada.builder(
                                    new SessionStateMachine<>(counter, ResultCodec.TEXT))
                            .self(1, "n1:1")
                            .network(new LocalNetwork())
                            .directory(folder.resolve("node"))
                            .start();
                    Session<String> session =
                            Session.open(node, SessionOptions.DEFAULT).join()) {
                assertThat(session.submit(new byte[] {5}).join()).isEqualTo(String.valueOf(5 * run));
                node.takeSnapshot().join();
            }
        }
    }

    @Test
    void aSecondAttemptToAddSessionsAlsoNamesTheMigration(@TempDir Path storage) throws Exception {
        DurableCounter counter = new DurableCounter(storage.resolve("counter"));
        new SessionStateMachine<>(counter, ResultCodec.TEXT).batchApplied(1, 1);
        counter.batchApplied(2, 1);
        assertThatThrownBy(() -> new SessionStateMachine<>(counter, ResultCodec.TEXT))
                .hasMessageContaining("SessionStateMachine.emptyTable");
    }
}
