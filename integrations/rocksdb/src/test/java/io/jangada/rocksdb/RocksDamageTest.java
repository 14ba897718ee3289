package io.jangada.rocksdb;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rocksdb.RocksStateMachineTest.COUNTING;
import static io.jangada.rocksdb.RocksStateMachineTest.contentOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.RaftHost;
import io.jangada.api.DamagedStateException;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.folders.LiveFolder;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Flips bits in the files of databases and snapshots. */
@Timeout(180)
final class RocksDamageTest {
    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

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
        try (Stream<Path> all = LiveFolder.walk(below)) {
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
        try (RocksStore store = RocksStore.open(rig.path(""))) {
            long group = 0;
            for (String kind : List.of(".sst", "MANIFEST")) {
                RocksStateMachine<String> machine = filled(store, ++group);
                Path file = find(rig.path("" + group), kind);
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
        try (RocksStore store = RocksStore.open(rig.path(""))) {
            RocksStateMachine<String> source = filled(store, 1);
            RocksStateMachine<String> target = filled(store, 2);
            Map<String, String> expected = contentOf(source);
            try (StateSnapshot state = source.snapshot().orElseThrow()) {
                assertThat(state.isFrozen()).isTrue();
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

    private RaftHost host(int id, RocksStore store) throws IOException {
        return rig.host(id)
                .segmentBytes(1 << 20)
                .stateMachines(store.stateMachines(COUNTING))
                .start();
    }

    /** Exports the state after ten commands, damages a table of that snapshot, and applies one more command. */
    private void damageAfterBackup(RaftNode<?> node, String advice) throws IOException {
        for (int i = 0; i < 10; i++) {
            node.propose(value(), MINUTE).join();
        }
        try (InputStream backup = node.openBackup().join()) {
            Files.copy(backup, rig.path("backup"));
        }
        flip(find(rig.path("state-1"), ".sst"), 20_000);
        node.propose(value(), MINUTE).join();
        assertThatThrownBy(() -> node.takeSnapshot().join()).hasMessageContaining(advice);
    }

    @Test
    void anOnlyReplicaReturnsFromABackup() throws IOException {
        try (RocksStore store = RocksStore.open(rig.path("state-1"));
                RaftHost host = host(1, store)) {
            damageAfterBackup(host.group(GROUP).start(), "start a new group from a backup");
            RaftNode<?> next =
                    host.group(GroupId.FIRST).initialState(rig.path("backup")).start();
            assertThat(next.propose(value(), MINUTE).join()).isEqualTo("11");
        }
    }

    @Test
    void aDeletedDatabaseIsRebuilt() throws IOException {
        try (RocksStore first = RocksStore.open(rig.path("state-1"));
                RocksStore second = RocksStore.open(rig.path("state-2"));
                RaftHost one = host(1, first);
                RaftHost two = host(2, second)) {
            two.group(GROUP).peer(1, rig.address(1)).start();
            Path database = rig.path("state-1").resolve("7");
            try (RaftNode<?> node = one.group(GROUP).peer(2, rig.address(2)).start()) {
                damageAfterBackup(node, "delete " + database);
            }
            assertThatThrownBy(() -> one.group(GROUP).start()).hasMessageContaining("delete " + database);
            RealRig.delete(database);
            RaftNode<?> node = one.group(GROUP).start();
            assertThat(node.propose(value(), MINUTE).join()).isEqualTo("12");
            assertThat(node.takeSnapshot().join().inFiles()).isTrue();
        }
    }
}
