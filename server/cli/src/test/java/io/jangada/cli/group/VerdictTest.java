package io.jangada.cli.group;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.RaftHost;
import io.jangada.admin.AdminServer;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.cli.Main;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import io.jangada.storage.PortableSnapshot;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the output and the exit codes of the commands with the state of real hosts. */
@Timeout(240)
final class VerdictTest {
    private final Path folder;
    private final Map<Integer, String> addresses = new HashMap<>();
    private final Map<Integer, RaftHost> hosts = new TreeMap<>();
    private final Map<Integer, AdminServer> servers = new TreeMap<>();

    /** Pairs such as "3/1": the state machine of group 1 fails on host 3. */
    private final Set<String> broken = ConcurrentHashMap.newKeySet();

    private volatile boolean commandsDiverge;
    private volatile Runnable duringRestore = () -> {};

    VerdictTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private final class Count implements StateMachine<Integer> {
        private final String name;
        private int count;

        Count(String name) {
            this.name = name;
        }

        @Override
        public Integer apply(long index, long term, byte[] command) {
            if (broken.contains(name)) {
                throw new IllegalStateException("broken");
            }
            return ++count;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(new byte[count]));
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return commandsDiverge
                    ? Optional.of(StateSnapshot.of(name.repeat(count).getBytes(StandardCharsets.UTF_8)))
                    : Optional.empty();
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            count = state.readAllBytes().length;
            duringRestore.run();
        }
    }

    /** Starts hosts with empty folders. */
    private void start(int... ids) throws IOException {
        for (int id : ids) {
            RaftHost host = RaftHost.builder()
                    .self(NodeId.of(id), addresses.computeIfAbsent(id, key -> "127.0.0.1:" + FreePorts.next()))
                    .directory(Files.createTempDirectory(folder, "host"))
                    .segmentBytes(1 << 20)
                    .spreadLeaders(false)
                    .stateMachines(group -> new Count(id + "/" + group))
                    .start();
            hosts.put(id, host);
            servers.put(id, AdminServer.forHost(host).start("127.0.0.1:0"));
        }
    }

    private void stop(int id) throws IOException {
        requireNonNull(servers.remove(id)).close();
        requireNonNull(hosts.remove(id)).close();
    }

    @AfterEach
    void stopAll() throws IOException {

        for (int id : List.copyOf(hosts.keySet())) {
            stop(id);
        }
    }

    private String run(int exitCode, String line) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String endpoints = servers.values().stream()
                .map(server -> "127.0.0.1:" + server.address().getPort())
                .collect(Collectors.joining(","));
        assertThat(Main.run(out, out, (line + " --timeout 60000 --admin " + endpoints).split(" ", -1)))
                .as("%s: %s", line, text)
                .isEqualTo(exitCode);
        return text.toString();
    }

    private Object count(int host, int group) {
        return requireNonNull(hosts.get(host))
                .node(new GroupId(group))
                .orElseThrow()
                .propose(new byte[1], Duration.ofMinutes(1))
                .join();
    }

    @Test
    void aHostWithANewDiskIsReportedUntilTheAdviceIsFollowed() throws IOException {
        start(1, 2, 3);
        for (int group = 1; group <= 2; group++) {
            run(0, "group create " + group + " --on 1,2,3");
            count(3, group);
        }
        stop(3);
        assertThat(run(1, "group list")).contains("Cannot check host 3");
        start(3);
        for (String line :
                List.of("group list", "host list", "host balance", "group add-member 1 3", "group promote 1 3")) {
            assertThat(run(1, line)).contains("Member 3 of group 1 has no replica", "remove-member 1 3");
        }
        for (int group = 1; group <= 2; group++) {
            run(0, "group remove-member " + group + " 3");
        }
        for (int group = 1; group <= 2; group++) {
            run(0, "group add-member " + group + " 3" + (group == 1 ? "" : " --learner"));
            assertThat(count(3, group)).isEqualTo(2);
        }
        run(0, "group list");
    }

    @Test
    void anEvacuationContinuesAfterFailures() throws IOException {
        start(1, 2);
        run(0, "group create 1 --on 1,2");
        run(0, "group create 2 --on 1");
        run(0, "group create 3 --on 1");
        count(1, 2);
        broken.add("2/2");
        assertThat(run(1, "host evacuate 1"))
                .contains("No host can take group 1", "FAILED", "is undone", "Finished steps: 1 of 2");
        assertThat(requireNonNull(hosts.get(1)).groups()).containsExactly(new GroupId(1), new GroupId(2));
        assertThat(count(2, 3)).isEqualTo(1);
    }

    @Test
    void aDrainThatLeavesALeaderFails() throws IOException {
        start(1);
        run(0, "group create 1 --on 1");
        count(1, 1);
        assertThat(run(1, "host drain 1")).contains("still leads");
    }

    @Test
    void onlyARollbackChangesARunningGroupAndItKeepsThePreviousState() throws IOException {
        start(1, 2);
        run(0, "group create 7 --on 1,2");
        count(2, 7);
        Path monday = folder.resolve("monday");
        run(0, "group backup " + monday);
        count(1, 7);
        count(1, 7);
        run(1, "group restore " + monday + " --on 1");
        assertThat(run(1, "group restore " + monday + " --on 1,2")).contains("group rollback");
        assertThat(count(1, 7)).isEqualTo(4);
        String output = run(0, "group rollback 7 " + monday.resolve("7.snapshot") + " --yes");
        assertThat(count(2, 7)).isEqualTo(2);
        String saved = output.replaceFirst("(?s).*The previous state is in (\\S+) at .*", "$1");
        run(0, "group rollback 7 " + saved + " --yes");
        assertThat(count(1, 7)).isEqualTo(5);
    }

    @Test
    void aRestoreContinuesAfterFailuresAndReportsUnchangedGroups() throws IOException {
        start(1);
        Path monday = Files.createDirectory(folder.resolve("monday"));
        Path backup = monday.resolve("7.snapshot");
        PortableSnapshot.write(StateSnapshot.of(new byte[40]), backup);
        Files.writeString(monday.resolve("1.snapshot"), "no backup");
        Files.copy(backup, monday.resolve("2.snapshot"));
        run(0, "group create 2 --on 1");
        String restore = "group restore " + monday + " --on 1";
        assertThat(run(1, restore)).contains("Created group 7", "Restored groups: 1 of 3");
        assertThat(count(1, 2)).isEqualTo(1);
        assertThat(count(1, 7)).isEqualTo(41);
        assertThat(run(1, restore))
                .contains("Group 7 exists and is unchanged", "0 of 3, unchanged: 1")
                .doesNotContain("Created");
        run(2, "group rollback 7 " + backup);
        run(1, "group rollback 7 " + monday.resolve("1.snapshot") + " --yes");
        assertThat(count(1, 7)).isEqualTo(42);
        run(0, "group rollback 7 " + backup + " --yes");
        assertThat(count(1, 7)).isEqualTo(41);
    }

    @Test
    void aFailedLearnerIsReportedAndCostsNoIntactReplica() throws IOException {
        start(1, 2, 3);
        run(0, "group create 1 --on 1");
        count(1, 1);
        broken.add("3/1");
        assertThat(run(1, "group add-member 1 3 --learner")).contains("Member 3 of group 1 is FAILED");
        run(0, "group remove-member 1 3");
        run(0, "group add-member 1 2 --learner");
        assertThat(run(1, "group move 1 --from 2 --to 3")).contains("Member 3 of group 1 is FAILED");
        assertThat(requireNonNull(hosts.get(2)).groups()).hasSize(1);
    }

    @Test
    void theStateOfAMemberWithoutAQuorumCanBeRescued() throws IOException {
        start(1, 2);
        run(0, "group create 7 --on 1,2");
        count(1, 7);
        stop(2);
        Path file = folder.resolve("rescued");

        assertThat(run(0, "group rescue 7 1 " + file)).contains("can lack acknowledged commands");

        run(0, "group create 8 --on 1 --from " + file);
        assertThat(count(1, 8)).isEqualTo(2);
    }

    @Test
    void aRollbackRejectsTheBackupOfAnotherGroup() throws IOException {
        start(1, 2);
        run(0, "group create 7 --on 1");
        run(0, "group create 2a --on 1");
        run(0, "group create 3 --on 2");
        count(1, 7);
        run(0, "group backup " + folder);
        Path renamed = Files.move(folder.resolve("3.snapshot"), folder.resolve("renamed"));
        Path mixed = Files.createDirectory(folder.resolve("mixed"));
        Path ofSameHost = Files.copy(folder.resolve("2a.snapshot"), mixed.resolve("7.snapshot"));
        run(1, "group restore " + mixed + " --on 1");
        for (Path file : List.of(folder.resolve("2a.snapshot"), renamed, ofSameHost)) {
            assertThat(run(1, "group rollback 7 " + file + " --yes")).contains("another group");
        }
        assertThat(count(1, 7)).isEqualTo(2);
        Files.move(ofSameHost, mixed.resolve("8.snapshot"));
        assertThat(run(0, "group restore " + mixed + " --on 1")).contains("another group than 8", "Created group 8");
    }

    @Test
    void aRollbackOnlyWarnsOfAnUnreachableHost() throws IOException {
        start(1, 2);
        run(0, "group create 7 --on 1");
        run(0, "group add-member 7 2 --learner");
        run(0, "group backup " + folder);
        requireNonNull(servers.get(2)).close();
        assertThat(run(0, "group rollback 7 " + folder.resolve("7.snapshot") + " --yes"))
                .contains("warning: Cannot check host 2")
                .doesNotContain("Name its");
        assertThat(count(1, 7)).isEqualTo(1);
    }

    @Test
    void aRollbackHasNoTemporaryFileThatAKillCouldLeave() throws IOException {
        start(1);
        Path backup = folder.resolve("backup");
        PortableSnapshot.write(StateSnapshot.of(new byte[54_321]), backup);
        run(0, "group create 7 --on 1 --from " + backup);
        long bytes = Files.size(backup);
        CompletableFuture<File[]> copies = new CompletableFuture<>();
        duringRestore = () -> copies.complete(new File(System.getProperty("java.io.tmpdir"))
                .listFiles(file -> file.getName().startsWith("jangada-backup") && file.length() == bytes));
        run(0, "group rollback 7 " + backup + " --yes");
        assertThat(copies.join()).isEmpty();
    }

    @Test
    void aRebuildOnANewDiskFailsWithTheAdviceOfTheList() throws IOException {
        start(1, 2, 3);
        run(0, "group create 1 --on 1,2,3");
        count(3, 1);
        stop(3);
        start(3);
        assertThat(run(1, "group rebuild 1 3 --trust-others"))
                .contains("has no replica", "new disk")
                .doesNotContain("may be a learner");
    }

    @Test
    void aRollbackHealsAGroupThatCanExportNoBackup() throws IOException {
        commandsDiverge = true;
        start(1, 2);
        run(0, "group create 7 --on 1,2");
        run(0, "group backup " + folder);
        count(1, 7);
        assertThat(run(1, "group backup " + folder.resolve("later"))).contains("no majority");
        run(0, "group rollback 7 " + folder.resolve("7.snapshot") + " --yes");
        run(0, "group compare 7");
    }
}
