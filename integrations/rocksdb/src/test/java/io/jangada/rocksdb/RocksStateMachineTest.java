package io.jangada.rocksdb;

import static io.jangada.rig.Outcomes.MINUTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.HostBuilder;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.rig.RealRig;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.conformance.ConformanceSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class RocksStateMachineTest {
    /** Counts all commands in the key "n", and keeps a key for each of the last ten. */
    static final RocksLogic<String> COUNTING = (command, data) -> {
        long count = Long.parseLong(Objects.requireNonNullElse(data.get("n"), "0")) + 1;
        data.put("n", Long.toString(count));
        data.put(("k" + count).getBytes(UTF_8), command);
        data.delete(("k" + (count - 10)).getBytes(UTF_8));
        return Long.toString(count);
    };

    private static final GroupId GROUP = new GroupId(7);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    static Map<String, String> contentOf(RocksStateMachine<?> machine) {
        return machine.read(data -> data.scan("", Integer.MAX_VALUE));
    }

    @Test
    void passesTheConformanceSuite(@TempDir Path folder) throws IOException {
        Map<Path, GroupId> groups = new HashMap<>();
        try (RocksStore store = RocksStore.open(folder)) {
            ConformanceSuite.forDurableStateMachine(
                            name -> store.open(
                                    groups.computeIfAbsent(name, _ -> new GroupId(groups.size() + 1L)), COUNTING),
                            number -> ("value " + number).getBytes(UTF_8),
                            RocksStateMachineTest::contentOf)
                    .run();
        }
    }

    @Test
    void aScanSeesTheChangesOfItsBatchAndNoSessions(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder)) {
            RocksStateMachine<String> machine = store.open(GROUP, COUNTING);
            for (int index = 1; index <= 11; index++) {
                machine.apply(index, 1, new byte[0]);
                if (index == 10) {
                    machine.commit(index, 1, Map.of("table", new byte[1]), Set.of());
                }
            }
            assertThat(contentOf(machine)).hasSize(11).containsKey("k11").doesNotContainKey("k1");
        }
    }

    @Test
    void misuseIsAnExceptionAndNoCrash(@TempDir Path folder) throws IOException {
        RocksStateMachine<String> machine;
        try (RocksStore store = RocksStore.open(folder)) {
            machine = store.open(GROUP, COUNTING);
            assertThatThrownBy(() -> RocksStore.open(folder)).hasMessageContaining("it is in use");
            assertThatThrownBy(() -> RocksStore.open(folder.resolve("7"))).hasMessageContaining("other files");
            assertThatThrownBy(() -> store.open(GROUP, COUNTING)).hasMessageContaining("it is open");
            assertThatThrownBy(() -> store.stateMachines(COUNTING).delete(GROUP))
                    .hasMessageContaining("it is open");
            assertThatThrownBy(() -> machine.read(data -> COUNTING.apply(new byte[0], data)))
                    .hasMessageContaining("in a query");
            RocksBatch kept = machine.read(data -> data);
            assertThatThrownBy(() -> kept.get("n")).hasMessageContaining("Do not keep it");
        }
        assertThatThrownBy(() -> machine.apply(1, 1, new byte[0])).hasMessageContaining("it is closed");
    }

    @Test
    void aHostStartsFromAPartRestartsAndDeletesTheData(@TempDir Path folder) throws IOException {
        Path part = folder.resolve("part");
        StateSnapshot state = RocksStore.stateOf(Map.of("n", "40"));
        PortableSnapshot.write(state, part);
        try (RocksStore store = RocksStore.open(folder.resolve("state"))) {
            HostBuilder hosts = rig.host(1).stateMachines(store.stateMachines(COUNTING));
            try (RaftHost host = hosts.start()) {
                RaftNode<?> node = host.group(GROUP).initialState(part).start();
                assertThat(node.propose(new byte[1], MINUTE).join()).isEqualTo("41");
                assertThat(node.takeSnapshot().join().inFiles()).isTrue();
            }
            try (RaftHost host = hosts.start()) {
                assertThat(host.node(GROUP)
                                .orElseThrow()
                                .propose(new byte[1], MINUTE)
                                .join())
                        .isEqualTo("42");
                assertThat(host.remove(GROUP)).isTrue();
            }
            assertThat(filesIn(folder.resolve("state"))).hasSize(1);
        }
    }

    @Test
    @Tag("process")
    void killsAtRandomMomentsLeaveTheStateOfOneCommit(@TempDir Path folder) throws Exception {
        Random random = new Random(49);
        for (int kill = 0; kill < 8; kill++) {
            Process child = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                            RocksChild.class.getName(),
                            folder.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            long durable;
            try (var lines = child.inputReader()) {
                durable = Long.parseLong(lines.readLine());
                LockSupport.parkNanos(random.nextInt(200_000_000));
                assertThat(child.isAlive()).isTrue();
            } finally {
                child.destroyForcibly().waitFor();
            }
            try (RocksStore store = RocksStore.open(folder)) {
                RocksStateMachine<String> machine = store.open(GroupId.FIRST, COUNTING);
                long index = machine.lastApplied();
                assertThat(index).isGreaterThanOrEqualTo(durable);
                assertThat(contentOf(machine))
                        .hasSize(11)
                        .containsEntry("n", "" + index)
                        .containsKey("k" + index);
                assertThat(machine.storedSessions()).containsOnlyKeys("s-" + index);
                assertThat(filesIn(folder.resolve("1"))).hasSize(1);
            }
        }
    }

    @Test
    void idleGroupsDoNotKeepMoreChangesInMemoryThanTheLimit(@TempDir Path folder) throws IOException {
        try (RocksStore store = RocksStore.open(folder, 8 << 20)) {
            for (int group = 1; group <= 40; group++) {
                RocksStateMachine<String> machine = store.open(new GroupId(group), COUNTING);
                machine.apply(1, 1, new byte[512 << 10]);
                machine.commit(1, 1, Map.of(), Set.of());
            }
            int unwritten = 0;
            for (int group = 1; group <= 40; group++) {
                List<Path> files = filesIn(folder.resolve(new GroupId(group) + "/0"));
                unwritten += files.stream().anyMatch(file -> file.toString().endsWith(".sst")) ? 0 : 1;
            }
            assertThat(unwritten).isBetween(1, 16);
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }
}
