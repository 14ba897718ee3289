package io.jangada;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.MetricsListener;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class SnapshotMistakesTest {
    @RegisterExtension
    final Nodes nodes = new Nodes();

    private interface Writer extends StateSnapshot {
        @Override
        default void close() {}
    }

    private interface Frozen extends Writer {
        @Override
        default boolean isFrozen() {
            return true;
        }
    }

    @Test
    void aFolderSurvivesARestartAndARestoreAndLeavesNoTemporaryFiles() throws Exception {
        RaftNode<String> node = nodes.restart(new Text().inFolders());
        node.propose(bytes("a")).join();
        Path backup = nodes.export(node);
        Files.createDirectories(nodes.path("n1/jangada-state-" + new UUID(1, 2) + ".tmp/of-a-crash"));
        node = nodes.restart(new Text().inFolders());
        assertThat(node.propose(bytes("b")).join()).isEqualTo("ab");
        try (InputStream in = Files.newInputStream(backup)) {
            node.rollBack(in, Duration.ofMinutes(1));
        }
        assertThat(node.propose(bytes("c")).join()).isEqualTo("ac");
        nodes.stopAll();
        assertThat(nodes.path("n1")).isDirectoryNotContaining(Files::isDirectory);
    }

    @Test
    void theActionRunsAtOnceInTheDataFolder() throws Exception {
        Path data = nodes.path("").toRealPath().resolve("n1");
        Text text = new Text();
        text.snapshots = () -> {
            synchronized (text) {
                return Optional.of(SnapshotFolder.write(folder -> {
                    assertThat(Thread.holdsLock(text)).isTrue();
                    assertThat(folder).startsWith(data);
                }));
            }
        };
        RaftNode<String> node = nodes.restart(text);
        node.propose(bytes("a")).join();

        assertThat(node.takeSnapshot().join().inFiles()).isTrue();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aLinkedFolderIsCopiedAndACircularLinkFails() throws Exception {
        Path live = Files.writeString(nodes.path("live"), "old");
        try (StateSnapshot state =
                SnapshotFolder.write(folder -> Files.createSymbolicLink(folder.resolve("link"), nodes.path("")))) {
            assertThat(live).exists();
            assertThat(state.isFrozen()).isTrue();
            Files.writeString(live, "new");
            SnapshotFolder.read(
                    state.files(),
                    folder -> assertThat(folder.resolve("link/live")).hasContent("old"));
        }
        assertThatThrownBy(
                        () -> SnapshotFolder.write(folder -> Files.createSymbolicLink(folder.resolve("link"), folder)))
                .hasMessageContaining("circular link");
    }

    @Test
    void aBackupCannotNameAPathOutsideItsFolder() {
        Path outside = nodes.path("outside");
        List<StateFile> files = List.of(StateFile.of("jangada-folder-1", bytes(outside + "/")));
        assertThatThrownBy(() -> SnapshotFolder.read(files, folder -> {})).hasMessageContaining("outside the folder");
        assertThat(outside).doesNotExist();
    }

    @Test
    void failingAndMissingSnapshotsAreLoggedAndMeasured() throws Exception {
        Text text = new Text();
        RaftNode<String> node = nodes.restart(text);
        AtomicInteger failed = new AtomicInteger();
        CompletableFuture<Long> grown = new CompletableFuture<>();
        CompletableFuture<Long> cleared = new CompletableFuture<>();
        node.addMetricsListener(new MetricsListener() {
            @Override
            public void snapshotFailed() {
                failed.incrementAndGet();
            }

            @Override
            public void snapshotOverdue(long entries) {
                if (entries > 0) {
                    grown.complete(entries);
                } else if (grown.isDone()) {
                    cleared.complete(entries);
                }
            }
        });
        Map<String, Supplier<Optional<StateSnapshot>>> mistakes = Map.of(
                "does not support snapshots", Optional::empty,
                "StateMachine.snapshot threw",
                        () -> {
                            throw new AssertionError();
                        },
                "SnapshotFolder.write threw",
                        () -> Optional.of(SnapshotFolder.write(folder -> Files.size(folder.resolve("absent")))),
                "StateSnapshot.writeTo failed",
                        () -> Optional.of((Writer) out -> {
                            throw new IOException();
                        }));
        try (LogLines log = new LogLines("io.jangada")) {
            for (var mistake : new TreeMap<>(mistakes).entrySet()) {
                text.snapshots = mistake.getValue();
                node.propose(bytes("a")).join();
                assertThat(failure(node.takeSnapshot())).hasMessageContaining(mistake.getKey());
                log.await(mistake.getKey());
            }
        }
        until(() -> failed.get() >= 4);
        assertThat(failed).hasValue(4);
        grown.join();
        text.inFolders();
        node.takeSnapshot().join();
        cleared.join();
        assertThat(text.readOn(node)).isEqualTo("aaaa");
    }

    @Test
    void aHangingSnapshotIsLoggedAndFreesTheFolderWhenItReturns() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        class Closing extends Text implements AutoCloseable {
            @Override
            public void close() {
                closed.complete(true);
            }
        }
        Text text = new Closing();
        // The PrintStream hides that the closed node rejects the bytes.
        text.snapshots = () -> Optional.of((Frozen) out -> {
            begun.complete(true);
            released.join();
            new PrintStream(out, true, UTF_8).print("a");
        });
        RaftNode<String> node = nodes.start(1, Jangada.builder(text).closeStateMachine(true));
        node.propose(bytes("a")).join();
        try (LogLines log = new LogLines("io.jangada")) {
            node.takeSnapshot();
            begun.join();
            Thread.sleep(10_100);
            node.propose(bytes("b")).join();
            log.await("a snapshot has not finished", "SnapshotMistakesTest");
        }
        nodes.stopAll();
        released.complete(true);
        closed.join();
        assertThat(nodes.restart(new Text()).propose(bytes("c")).join()).isEqualTo("abc");
    }

    @Test
    void aFileThatChangesBeforeItIsCopiedFailsTheSnapshot() throws Exception {
        Path live = Files.writeString(nodes.path("live"), "old");
        StateFile changing = new StateFile() {
            @Override
            public String name() {
                return "live";
            }

            @Override
            public long sizeBytes() {
                return 3;
            }

            @Override
            public InputStream open() throws IOException {
                return Files.newInputStream(Files.writeString(live, "later"));
            }

            @Override
            public Optional<Path> path() {
                return Optional.of(live);
            }
        };
        Text text = new Text();
        text.snapshots = () -> Optional.of(new Writer() {
            @Override
            public List<StateFile> files() {
                return List.of(changing);
            }

            @Override
            public void writeTo(OutputStream out) {}
        });
        RaftNode<String> node = nodes.restart(text);
        node.propose(bytes("a")).join();
        assertThat(failure(node.takeSnapshot())).hasMessageContaining("has changed");
        assertThat(node.newestSnapshot()).isEmpty();
    }

    @Test
    void aStateWithoutItsLogNamesTheRemedy() throws Exception {
        Text stored = new Text() {
            @Override
            public long lastApplied() {
                return 5;
            }
        };
        assertThatThrownBy(() -> nodes.restart(stored))
                .hasMessageContaining("move the storage of the state machine away");
        assertThat(nodes.restart(new Text()).propose(bytes("a")).join()).isEqualTo("a");
    }

    @Test
    void theProtocolLearnsOfAStoredSnapshotWhoseCloseFails() throws Exception {
        Text text = new Text();
        text.snapshots = () -> Optional.of(new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) {}

            @Override
            public void close() {
                throw new IllegalStateException();
            }
        });
        RaftNode<String> node = nodes.restart(text);
        node.propose(bytes("a")).join();
        assertThat(failure(node.takeSnapshot())).hasMessageContaining("StateSnapshot.close");
        node.propose(bytes("b")).join();
        assertThat(node.status().raft().snapshotIndex())
                .isEqualTo(node.newestSnapshot().orElseThrow().index());
    }
}
