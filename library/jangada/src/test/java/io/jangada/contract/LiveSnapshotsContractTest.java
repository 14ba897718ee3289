package io.jangada.contract;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.get;
import static io.jangada.rig.Outcomes.propose;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LogLines;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command runs while a node reads a snapshot that is not frozen. */
@Timeout(180)
class LiveSnapshotsContractTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Appends the commands to a field and a file. Its snapshot reads one of them when the test releases it. */
    private final class Live implements StateMachine<String>, StateSnapshot {
        final CompletableFuture<Boolean> reading = new CompletableFuture<>();
        final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private final Path file = rig.path("live");
        private final boolean inFiles;
        private String value = "";

        Live(boolean inFiles) {
            this.inFiles = inFiles;
        }

        @Override
        public String apply(long index, long term, byte[] command) {
            value += new String(command, UTF_8);
            try {
                Files.writeString(file, value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return value;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(this);
        }

        @Override
        public List<StateFile> files() {
            reading.complete(true);
            released.join();
            return inFiles ? List.of(StateFile.at(file)) : List.of();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(bytes(value));
        }

        @Override
        public void close() {
            closed.complete(true);
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            value = new String(state.readAllBytes(), UTF_8);
        }

        @Override
        public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
            try (InputStream state = files.get(0).open()) {
                restore(index, term, state);
            }
        }
    }

    @AfterEach
    void release() {
        released.complete(true);
    }

    private RaftNode<String> start(Live machine) throws IOException {
        return rig.start(rig.member(1, 1, machine));
    }

    private static CompletableFuture<?> pause(RaftNode<String> node, Live machine) throws Exception {
        propose(node, "a");
        CompletableFuture<?> taken = node.takeSnapshot();
        get(machine.reading);
        return taken;
    }

    private static CompletableFuture<String> commit(RaftNode<String> node, String word) {
        long before = node.status().raft().commitIndex();
        CompletableFuture<String> result = node.propose(bytes(word));
        until(() -> node.status().raft().commitIndex() > before);
        return result;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandDuringTheSnapshotTakesEffectOnce(boolean inFiles) throws Exception {
        Live machine = new Live(inFiles);
        RaftNode<String> node = start(machine);
        CompletableFuture<?> taken = pause(node, machine);
        CompletableFuture<String> waiting = commit(node, "b");
        assertThat(waiting).isNotDone();
        release();

        get(taken);
        assertThat(get(waiting)).isEqualTo("ab");
        rig.stopAll();
        assertThat(propose(start(new Live(inFiles)), "c")).isEqualTo("abc");
    }

    @Test
    void aCallbackOfTheSnapshotCanWaitForACommand() throws Exception {
        Live machine = new Live(false);
        RaftNode<String> node = start(machine);
        CompletableFuture<String> result =
                pause(node, machine).thenApply(taken -> node.propose(bytes("b")).join());
        release();

        until(result::isDone);
        assertThat(get(result)).isEqualTo("ab");
    }

    @Test
    void requestsEndByTheirDeadlinesAndTheLogNamesTheRemedy() throws Exception {
        Live machine = new Live(false);
        RaftNode<String> node = start(machine);
        try (LogLines log = new LogLines("io.jangada")) {
            CompletableFuture<?> _ = pause(node, machine);
            assertThat(failure(node.propose(bytes("b"), Duration.ofSeconds(1))))
                    .isInstanceOf(OutcomeUnknownException.class);
            log.await("isFrozen()", "LiveSnapshotsContractTest");
        }
    }

    @Test
    void aCloseDuringThePauseEndsAllRequestsAndLosesNothing() throws Exception {
        Live machine = new Live(false);
        RaftNode<String> node = start(machine);
        CompletableFuture<?> taken = pause(node, machine);
        CompletableFuture<String> waiting = commit(node, "b");
        CompletableFuture<Void> closing = CompletableFuture.runAsync(node::close, task -> new Thread(task).start());
        assertThat(failure(waiting)).isInstanceOf(OutcomeUnknownException.class);
        release();

        get(closing);
        get(machine.closed);
        until(taken::isCompletedExceptionally);
        assertThat(propose(start(new Live(false)), "c")).isEqualTo("abc");
    }

    @Test
    void pausedGroupsStopNeitherTheCommandsNorTheSnapshotsOfOthers() throws Exception {
        RaftHost host = rig.start(rig.host(1));
        RaftNode<String> other =
                RealRig.group(host, new GroupId(100), new WordList()).start();
        List<CompletableFuture<?>> paused = new ArrayList<>();
        for (int id = 1; id <= 8; id++) {
            Live machine = new Live(false);
            paused.add(pause(RealRig.group(host, new GroupId(id), machine).start(), machine));
        }

        propose(other, "a");
        get(other.takeSnapshot());
        assertThat(paused).noneMatch(CompletableFuture::isDone);
        release();
        paused.forEach(CompletableFuture::join);
    }

    @Test
    void sessionsAreFrozenOnlyIfTheirStateIs() {
        for (StateMachine<String> inner : List.<StateMachine<String>>of(new Live(false), new WordList())) {
            try (StateSnapshot state = new SessionStateMachine<>(inner, ResultCodec.TEXT)
                    .snapshot()
                    .orElseThrow()) {
                assertThat(state.isFrozen()).isEqualTo(inner instanceof WordList);
            }
        }
    }
}
