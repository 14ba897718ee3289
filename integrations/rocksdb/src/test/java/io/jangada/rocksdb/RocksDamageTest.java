package io.jangada.rocksdb;

import static io.jangada.rocksdb.RocksStateMachineTest.COUNTING;
import static io.jangada.rocksdb.RocksStateMachineTest.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.DamagedStateException;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Flips bits in the files of databases and snapshots. */
@Timeout(180)
final class RocksDamageTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Path folder;

    RocksDamageTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private static byte[] value() {
        byte[] value = new byte[5_000];
        new Random(1).nextBytes(value);
        return value;
    }

    /** Returns a machine with two tables. */
    private static RocksStateMachine<String> filled(RocksStore store, long group) throws IOException {
        RocksStateMachine<String> machine = store.open(new GroupId(group), COUNTING);
        for (int index = 1; index <= 10; index++) {
            machine.apply(index, 1, value());
            machine.commit(index, 1, Map.of(), Set.of());
            if (index % 5 == 0) {
                machine.snapshot().orElseThrow().close();
            }
        }
        return machine;
    }

    private static Path find(Path below, String part) throws IOException {
        try (Stream<Path> all = Files.walk(below)) {
            return all.filter(file -> String.valueOf(file.getFileName()).contains(part))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flip(Path file, long at) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[(int) at] ^= 1;
        Files.write(file, content, StandardOpenOption.WRITE);
    }

    @Test
    void aDamagedFileEntersNoSnapshotAndStopsTheMachine() throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            long group = 0;
            for (String kind : List.of(".sst", "MANIFEST")) {
                RocksStateMachine<String> machine = filled(store, ++group);
                Path file = find(folder.resolve("" + group), kind);
                flip(file, Files.size(file) - (kind.equals(".sst") ? 10_000 : 5));
                try (StateSnapshot state = machine.snapshot().orElseThrow()) {
                    assertThatThrownBy(state::files).as(kind).isInstanceOf(DamagedStateException.class);
                }
                assertThatThrownBy(() -> machine.apply(11, 1, value())).hasMessageContaining("is damaged");
            }
        }
    }

    /** Snapshots and backups of release 0.4.0 can have such files. */
    @Test
    void aRestoreRejectsEachFlipThatChangesTheData() throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> source = filled(store, 1);
            RocksStateMachine<String> target = filled(store, 2);
            Map<String, String> expected = contentOf(source);
            try (StateSnapshot state = source.snapshot().orElseThrow()) {
                List<StateFile> files = state.files();
                for (int i = 0; i < files.size(); i++) {
                    byte[] intact = Files.readAllBytes(files.get(i).path().orElseThrow());
                    // The metadata of a table is at its end, and RocksDB never reads the options.
                    int first = files.get(i).name().startsWith("OPTIONS") ? intact.length : 1;
                    for (int back = first; back <= intact.length; back += back < 120 ? 7 : back / 2) {
                        byte[] content = intact.clone();
                        content[content.length - back] ^= 1;
                        List<StateFile> damaged = new ArrayList<>(files);
                        damaged.set(i, StateFile.of(files.get(i).name(), content));
                        tryRestore(target, damaged);
                        assertThat(contentOf(target).equals(expected))
                                .as("%s at -%d", files.get(i).name(), back)
                                .isTrue();
                    }
                }
            }
        }
    }

    private static void tryRestore(RocksStateMachine<String> target, List<StateFile> files) {
        try {
            target.restoreFiles(10, 1, files, Map.of());
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("Use another backup");
        }
    }

    private RaftHost host(int id, RocksStore store, LocalNetwork network) throws IOException {
        return RaftHost.builder()
                .self(NodeId.of(id), "h" + id + ":1")
                .network(network)
                .segmentBytes(1 << 20)
                .directory(folder.resolve("raft-" + id))
                .stateMachines(store.stateMachines(COUNTING))
                .start();
    }

    /** Exports the state after ten commands, damages a table of that snapshot, and applies one more command. */
    private void damageAfterBackup(RaftNode<?> node, String advice) throws IOException {
        for (int i = 0; i < 10; i++) {
            node.propose(value(), MINUTE).join();
        }
        try (InputStream backup = node.exportSnapshot(node.takeSnapshot().join())) {
            Files.copy(backup, folder.resolve("backup"));
        }
        flip(find(folder.resolve("state-1"), ".sst"), 20_000);
        node.propose(value(), MINUTE).join();
        assertThatThrownBy(() -> node.takeSnapshot().join()).hasMessageContaining(advice);
    }

    @Test
    void anOnlyReplicaReturnsFromABackup() throws IOException {
        try (RocksStore store = RocksStore.open(folder.resolve("state-1"));
                RaftHost host = host(1, store, new LocalNetwork())) {
            damageAfterBackup(host.group(GROUP).start(), "start a new group from a backup");
            RaftNode<?> next = host.group(GroupId.FIRST)
                    .initialState(folder.resolve("backup"))
                    .start();
            assertThat(next.propose(value(), MINUTE).join()).isEqualTo("11");
        }
    }

    @Test
    void aDeletedDatabaseIsRebuilt() throws IOException {
        LocalNetwork network = new LocalNetwork();
        try (RocksStore first = RocksStore.open(folder.resolve("state-1"));
                RocksStore second = RocksStore.open(folder.resolve("state-2"));
                RaftHost one = host(1, first, network);
                RaftHost two = host(2, second, network)) {
            two.group(GROUP).peer(NodeId.of(1), "h1:1").start();
            Path database = folder.resolve("state-1").resolve("7");
            try (RaftNode<?> node = one.group(GROUP).peer(NodeId.of(2), "h2:1").start()) {
                damageAfterBackup(node, "delete " + database);
            }
            assertThatThrownBy(() -> one.group(GROUP).start()).hasMessageContaining("delete " + database);
            try (Stream<Path> files = Files.walk(database)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
            RaftNode<?> node = one.group(GROUP).start();
            assertThat(node.propose(value(), MINUTE).join()).isEqualTo("12");
            assertThat(node.takeSnapshot().join().inFiles()).isTrue();
        }
    }
}
