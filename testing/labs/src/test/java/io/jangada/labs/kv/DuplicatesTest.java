package io.jangada.labs.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.labs.LabMode;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.LabTrace;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionFormatException;
import io.jangada.session.SessionReply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without client sessions, repeated requests are executed twice, and the labs detect it. */
class DuplicatesTest {

    /** Executes every copy of a command. */
    private static final class WithoutSessions implements StateMachine<SessionReply<String>> {
        private final KvStore store = new KvStore();

        @Override
        public SessionReply<String> apply(long index, long term, byte[] command) {
            try {
                return SessionCommand.decode(command) instanceof SessionCommand.Execute execute
                        ? new SessionReply.Done<>(store.apply(index, term, execute.payload()), false)
                        : new SessionReply.Opened<>(index, Long.MAX_VALUE);
            } catch (SessionFormatException e) {
                throw new IllegalArgumentException(e);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theLabsDetectMissingSessions(long seed) {
        Scenario scenario = new Scenario(
                LabPart.KV,
                "UnreliableOneKeyWithoutSessions",
                "concurrent append to same key, unreliable, without sessions",
                3,
                setting -> SharedKeyScenario.play(
                        new KvLab(setting, new KvLab.Setup(3, false, KvServer.NO_SNAPSHOTS, WithoutSessions::new))));
        LabRun run = LabRun.of(scenario, LabMode.VIRTUAL, seed, LabTrace.NONE);
        assertThat(run.failure()).isPresent();
        assertThat(run.failure().get()).hasMessageContaining("is there twice");
    }
}
