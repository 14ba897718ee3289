package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host deletes the data that it is told to delete, and nothing that an operator has put into its folder. */
@Timeout(120)
class HostFoldersTest {
    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final Path ofGroup = rig.path("host1/groups/7");

    HostFoldersTest() throws IOException {
        host().close();
    }

    private RaftHost host() throws IOException {
        return rig.host(1).segmentBytes(1 << 20).start();
    }

    /** Adds a line to a single node outside the host, and copies its folder to that of the group. */
    private void copyInWith(String line) throws IOException {
        try (RaftNode<String> node = rig.node(1, new Lines())
                .network(new LocalNetwork())
                .directory(rig.path("own"))
                .start()) {
            node.propose(line.getBytes(StandardCharsets.UTF_8)).join();
        }
        copy(rig.path("own"), ofGroup);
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
        try (RaftNode<String> node = RealRig.group(host, group, lines).start()) {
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
        copy(rig.path("host1/log"), rig.path("log before"));
        copy(ofGroup, rig.path("group before"));
        try (RaftHost host = host()) {
            host.remove(GROUP);
        }
        Files.move(rig.path("host1/log"), rig.path("log after"));
        copy(rig.path("log before"), rig.path("host1/log"));
        copy(rig.path("group before"), ofGroup);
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRemovalThatHasWaitedInVainForASnapshotCanBeRepeated(boolean frozen) throws IOException {
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        StateSnapshot slow = new StateSnapshot() {
            @Override
            public boolean isFrozen() {
                return frozen;
            }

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
                    .requestTimeout(MINUTE)
                    .start();
            node.propose(new byte[1]).join();
            CompletableFuture<?> _ = node.takeSnapshot();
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
        long untilNanos = System.nanoTime() + MINUTE.toNanos();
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
            RaftNode<Long> node = RealRig.group(host, GROUP, large).start();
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
