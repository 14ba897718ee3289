package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host deletes the data that it is told to delete, and nothing that an operator has put into its folder. */
@Timeout(120)
class HostFoldersTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Path folder;
    private final Path ofGroup;

    HostFoldersTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.ofGroup = folder.resolve("host/groups/7");
        host().close();
    }

    private RaftHost host() throws IOException {
        return RaftHost.builder()
                .self(NodeId.of(1), "n1:1")
                .network(new LocalNetwork())
                .segmentBytes(1 << 20)
                .directory(folder.resolve("host"))
                .start();
    }

    /** Adds a line to a single node outside the host, and copies its folder to that of the group. */
    private void copyInWith(String line) throws IOException {
        try (RaftNode<String> node = Jangada.builder(new Lines())
                .self(NodeId.of(1), "n1:1")
                .network(new LocalNetwork())
                .directory(folder.resolve("own"))
                .requestTimeout(LONG)
                .start()) {
            node.propose(line.getBytes(StandardCharsets.UTF_8)).join();
        }
        copy(folder.resolve("own"), ofGroup);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<String> read(RaftHost host, GroupId group) throws IOException {
        Lines lines = new Lines();
        try (RaftNode<String> node =
                host.group(group, lines).requestTimeout(LONG).start()) {
            return node.read(lines::all).join();
        }
    }

    private List<String> readUnderAnUnusedId(RaftHost host) throws IOException {
        Files.move(ofGroup, ofGroup.resolveSibling("8"));
        return read(host, new GroupId(8));
    }

    @Test
    void aFolderForARemovedGroupIsRefusedAndKept() throws IOException {
        try (RaftHost host = host()) {
            read(host, GROUP);
            host.remove(GROUP);
        }
        copyInWith("a");
        try (RaftHost host = host()) {
            assertThat(host.remove(GROUP)).isFalse();
            assertThatThrownBy(host.group(GROUP, new Lines()).join()::start).hasMessageContaining("unused group id");
            assertThat(readUnderAnUnusedId(host)).containsExactly("a");
        }
    }

    @Test
    void aStartFinishesARemovalThatACrashHasInterrupted() throws IOException {
        try (RaftHost host = host()) {
            read(host, GROUP);
        }
        copy(folder.resolve("host/log"), folder.resolve("log before"));
        copy(ofGroup, folder.resolve("group before"));
        try (RaftHost host = host()) {
            host.remove(GROUP);
        }
        Files.move(folder.resolve("host/log"), folder.resolve("log after"));
        copy(folder.resolve("log before"), folder.resolve("host/log"));
        copy(folder.resolve("group before"), ofGroup);
        try (RaftHost host = host()) {
            assertThat(ofGroup).doesNotExist();
            assertThat(host.remove(GROUP)).isFalse();
        }
    }

    @Test
    void aNewerStateOfAConvertedLogIsRefusedAndKept() throws IOException {
        copyInWith("a");
        try (RaftHost host = host()) {
            assertThat(read(host, GROUP)).containsExactly("a");
        }
        copyInWith("b");
        try (RaftHost host = host()) {
            assertThatThrownBy(() -> read(host, GROUP)).hasMessageContaining("unused group id");
            assertThat(readUnderAnUnusedId(host)).containsExactly("a", "b");
            assertThat(read(host, GROUP)).containsExactly("a");
        }
    }

    @Test
    @Tag("slow")
    void aRemovalThatHasWaitedInVainForASnapshotCanBeRepeated() throws IOException {
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        StateSnapshot slow = new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) {
                began.complete(true);
                mayEnd.join();
            }

            @Override
            public void close() {
                ended.complete(true);
            }
        };
        try (RaftHost host = host()) {
            RaftNode<Long> node = host.group(GROUP, new WithSnapshot(() -> slow))
                    .requestTimeout(LONG)
                    .start();
            node.propose(new byte[1]).join();
            CompletableFuture<?> unused = node.takeSnapshot();
            began.join();
            assertThatThrownBy(() -> host.remove(GROUP)).hasMessageContaining("repeat this call");
            assertThat(host.groups()).containsExactly(GROUP);
            mayEnd.complete(true);
            ended.join();
            assertThat(removeAsAdvised(host)).isTrue();
            assertThat(ofGroup).doesNotExist();
        }
    }

    /** The worker still uses the store for a moment after it has closed the state, and nothing reports its end. */
    private static boolean removeAsAdvised(RaftHost host) throws IOException {
        long untilNanos = System.nanoTime() + LONG.toNanos();
        while (true) {
            try {
                return host.remove(GROUP);
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains("repeat this call") || System.nanoTime() > untilNanos) {
                    throw e;
                }
            }
        }
    }

    @Test
    void byDefaultSnapshotsWriteInProportionToTheCommands() throws IOException {
        int stateBytes = 32 << 20;
        AtomicInteger snapshots = new AtomicInteger();
        WithSnapshot large = new WithSnapshot(() -> {
            snapshots.incrementAndGet();
            return StateSnapshot.of(new byte[stateBytes]);
        });
        try (RaftHost host = host()) {
            RaftNode<Long> node = host.group(GROUP, large).requestTimeout(LONG).start();
            node.propose(new byte[1]).join();
            node.takeSnapshot().join();
            for (int mebibytes = 1; mebibytes <= 16; mebibytes++) {
                node.readBarrier().join();
                assertThat(snapshots).hasValue(1);
                node.propose(new byte[1 << 20]).join();
            }
            node.propose(new byte[1 << 20]).join();
            node.propose(new byte[1]).join();
            assertThat(snapshots).hasValue(2);
        }
    }

    private record WithSnapshot(Supplier<StateSnapshot> state) implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, byte[] command) {
            return index;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(state.get());
        }
    }
}
