package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.folders.LiveFolder;
import io.jangada.rig.RealRig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The blocking call that restores a backup, with a state of files on a real disk. */
@Timeout(120)
class RestoreSnapshotTest {
    /** Each command is a size, and adds a file with that many random bytes. */
    private static final class Files implements StateMachine<Integer> {
        private final Map<String, byte[]> files = new TreeMap<>();

        @Override
        public Integer apply(long index, long term, byte[] command) {
            byte[] content = new byte[Integer.parseInt(new String(command, UTF_8))];
            new Random(index).nextBytes(content);
            files.put("file" + files.size(), content);
            return files.size();
        }

        List<String> summary() {
            return files.entrySet().stream()
                    .map(file -> file.getKey() + " " + Arrays.hashCode(file.getValue()))
                    .toList();
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            List<StateFile> all = files.entrySet().stream()
                    .map(file -> StateFile.of(file.getKey(), file.getValue()))
                    .map(file -> file.name().equals("file1") ? file.withoutDigest() : file)
                    .toList();
            return Optional.of(new StateSnapshot() {
                @Override
                public List<StateFile> files() {
                    return all;
                }

                @Override
                public void writeTo(OutputStream out) {}

                @Override
                public void close() {}
            });
        }

        @Override
        public void restoreFiles(long index, long term, List<StateFile> restored) throws IOException {
            files.clear();
            for (StateFile file : restored) {
                try (InputStream in = file.open()) {
                    files.put(file.name(), in.readNBytes((int) file.sizeBytes()));
                }
            }
        }
    }

    private final Files state = new Files();

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final RaftNode<Integer> node;
    private final Semaphore unblock = new Semaphore(0);

    RestoreSnapshotTest() throws IOException {
        node = rig.start(rig.node(1, state));
        List.of(0, 600_000, 0, 10).forEach(this::add);
    }

    @AfterEach
    void stop() {
        unblock.release();
    }

    private int add(int bytes) {
        return node.propose(Integer.toString(bytes).getBytes(UTF_8)).join();
    }

    private byte[] export() throws IOException {
        try (InputStream exported = node.openBackup().join()) {
            return exported.readAllBytes();
        }
    }

    /** Returns a stream that runs an action and then blocks until the test ends. */
    private InputStream blocking(Runnable first) {
        return new InputStream() {
            @Override
            public int read() {
                return read(new byte[1], 0, 1);
            }

            @Override
            public int read(byte[] target, int from, int length) {
                first.run();
                unblock.acquireUninterruptibly();
                return -1;
            }
        };
    }

    @Test
    void theNodeComputesNoDigestOfAFileThatNeedsNone() throws IOException {
        node.takeSnapshot().join();
        try (var stored = LiveFolder.walk(rig.path("n1"))) {
            assertThat(stored.map(path -> String.valueOf(path.getFileName())))
                    .filteredOn(name -> name.matches("0{8}.*[.]part"))
                    .hasSize(1);
        }
    }

    @Test
    void filesAreRestoredWithTheirNamesAndContents() throws IOException {
        List<String> before = node.read(state::summary).join();
        byte[] backup = export();
        assertThat(add(5)).isEqualTo(5);

        node.rollBack(new ByteArrayInputStream(backup), MINUTE);

        assertThat(node.read(state::summary).join()).isEqualTo(before);
    }

    @Test
    void damageOrTruncationAtAnyPartIsRejected() throws IOException {
        byte[] backup = export();
        assertThat(add(5)).isEqualTo(5);
        int filesAt = backup.length - 600_010;

        for (int at : List.of(0, 20, filesAt - 1, filesAt, backup.length - 1)) {
            byte[] damaged = backup.clone();
            damaged[at] ^= 1;
            for (byte[] bad : List.of(damaged, Arrays.copyOf(backup, at))) {
                assertThatThrownBy(() -> node.rollBack(new ByteArrayInputStream(bad), MINUTE))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("Cannot read the snapshot");
            }
        }

        assertThat(add(5)).isEqualTo(6);
    }

    @Test
    void theCallEndsByItsDeadlineAlthoughTheStreamBlocks() {
        assertThatThrownBy(() -> node.rollBack(blocking(() -> {}), Duration.ofMillis(100)))
                .isInstanceOf(SnapshotFailedException.class)
                .hasMessageContaining("the time ran out");

        assertThat(add(5)).isEqualTo(5);
    }

    @Test
    void anInterruptEndsOnlyTheCall() {
        InputStream interrupting = blocking(Thread.currentThread()::interrupt);

        assertThatThrownBy(() -> node.rollBack(interrupting, MINUTE)).isInstanceOf(InterruptedIOException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(add(5)).isEqualTo(5);
    }
}
