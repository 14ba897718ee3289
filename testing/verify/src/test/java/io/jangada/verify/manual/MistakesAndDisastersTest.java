package io.jangada.verify.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupWriter;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores and moves servers while machines are missing, or keep their first settings. */
@Timeout(300)
@Tag("process")
final class MistakesAndDisastersTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String ALL = "n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380";

    private final Path folder;
    private final ManualMachines machines;

    MistakesAndDisastersTest(@TempDir Path folder) {
        this.folder = folder;
        this.machines = new ManualMachines(folder);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void twoRestoredMembersServeWithFourteenDigitsAndTheThirdJoinsLater() throws IOException {
        saveBackup(0);
        restore(1, ALL);
        restore(2, ALL);
        start(1, ALL);
        start(2, ALL);
        machines.awaitServing();
        assertThat(at(1, "put later write -w json")).containsPattern("\"revision\":\\d{13,14}\\b");

        restore(3, ALL);
        start(3, ALL);
        machines.awaitServing();
        machines.stop(1);
        assertThat(at(3, "get later")).contains("write");
    }

    @Test
    void anErasedFirstMemberStartsNoClusterBesideTheRestoredOne() throws IOException {
        saveBackup(0);
        for (int machine = 1; machine <= 3; machine++) {
            restore(machine, ALL);
            start(machine, ALL);
        }
        machines.awaitServing();
        machines.stop(1);
        TreeRemoval.remove(machines.dataOf(1));
        try (ChildProcess erased = startProcess(1, alone(1))) {
            Waiting.until(
                    "a decision",
                    LIMIT,
                    () -> erased.log().matches("(?s).*(does not start a new cluster|is the leader).*"),
                    erased::log);
            assertThat(erased.log()).doesNotContain("is the leader");
        }
    }

    @Test
    void aWrongUpdateCostsNoQuorumAndStatusNamesItsRemedy() throws IOException {
        for (int machine = 1; machine <= 3; machine++) {
            start(machine, ALL);
        }
        machines.awaitServing();
        awaitStatus(1, true);
        machines.stop(3);
        at(1, "member update n2 --peer-urls http://10.0.0.5:2380");
        at(1, "member update n2 --peer-urls http://10.0.0.6:2380");
        machines.stop(1, 2);
        start(1, ALL);
        start(2, ALL);
        machines.awaitServing();
        at(2, "put after restart");

        start(3, ALL);
        String problems = awaitStatus(1, false);
        assertThat(problems).contains("member n2 does not use its listed peer URL");
        at(1, problems.replaceFirst("(?s).*go back: jangada ([^\\n]*).*", "$1"));
        awaitStatus(1, true);

        machines.stop(3);
        at(1, "member update n3 --peer-urls http://10.0.0.4:2380");
        machines.configure(3, settings(3, ALL).replace("10.0.0.3:2380", "10.0.0.4:2380"));
        machines.run(3, "jangada server --config n3.yaml");
        awaitStatus(1, true);
    }

    @Test
    void theKeysOfAStoreWithSixteenDigitsMoveToANewCluster() throws IOException {
        assumeTrue(EtcdProcess.programNamed("etcdctl").isPresent(), "etcdctl is not installed");
        saveBackup(1_000_000_000_000_000L);
        restore(1, alone(1));
        start(1, alone(1));
        start(4, alone(4));
        machines.awaitServing();
        assertThat(at(1, "get greeting -w json")).containsPattern("\"revision\":\\d{16}");

        List<String> commands =
                ManualSection.of("backups", "Revisions with 16 digits").commands();
        String mirror = machines.real(1, commands.getFirst()).replace("https:", "http:");
        try (ChildProcess copy =
                ChildProcess.start(List.of(mirror.split(" ", -1)), folder, Map.of(), folder.resolve("copy.log"))) {
            String count = machines.run(1, commands.get(1).replace("https:", "http:"));
            String other = commands.get(2).replace("https:", "http:");
            Waiting.until(
                    "equal counts",
                    LIMIT,
                    () -> machines.tryTo(4, other).output().equals(count),
                    copy::log);
        }
        assertThat(at(4, "get greeting")).contains("hello");
        assertThat(at(4, "get greeting -w json")).containsPattern("\"revision\":2\\b");
    }

    /** Writes a backup with one key. Unless the revision is 0, an epoch has raised the store to it. */
    private void saveBackup(long revision) throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory();
                OutputStream file = Files.newOutputStream(folder.resolve("backup-monday"))) {
            PutRequest put = new PutRequest(Bytes.of("greeting"), Bytes.of("hello"), 0, false, false, false);
            store.apply(1, 1, KvCommands.encode(put));
            if (revision > 0) {
                store.epochStarted(2, 1, revision);
            }
            store.batchApplied(2, 1);
            try (BackupState state = store.backup()) {
                BackupHeader header = new BackupHeader(new ClusterId(1), NodeId.of(1), 2, 1, state.revision(), 1);
                BackupWriter.write(header, state::writeTo, file);
            }
        }
    }

    private static String alone(int machine) {
        return "n" + machine + "=http://10.0.0." + machine + ":2380";
    }

    private static String settings(int machine, String members) {
        return """
                name: n%1$d
                data-dir: /var/lib/jangada
                listen-client-urls: http://10.0.0.%1$d:2379
                listen-peer-urls: http://10.0.0.%1$d:2380
                initial-cluster: %2$s
                """.formatted(machine, members);
    }

    private void restore(int machine, String members) throws IOException {
        machines.configure(machine, settings(machine, members));
        machines.run(machine, "jangada snapshot restore backup-monday --config n" + machine + ".yaml");
    }

    private void start(int machine, String members) throws IOException {
        machines.configure(machine, settings(machine, members));
        machines.run(machine, "jangada server --config n" + machine + ".yaml");
    }

    /** Starts a server whose log the test can read. */
    private ChildProcess startProcess(int machine, String members) throws IOException {
        machines.configure(machine, settings(machine, members));
        List<String> command = StartScript.command("server", "--config=n" + machine + ".yaml");
        return ChildProcess.start(command, folder, Map.of(), folder.resolve("server.log"));
    }

    private String at(int machine, String command) throws IOException {
        return machines.run(machine, "jangada " + command + " --endpoints 10.0.0." + machine + ":2379");
    }

    /** Waits until all members answer and the command has this result, and returns its output. */
    private String awaitStatus(int machine, boolean succeeds) {
        String command = "jangada status --endpoints 10.0.0." + machine + ":2379";
        String[] output = {""};
        Waiting.until(
                "the status",
                LIMIT,
                () -> {
                    ChildProcess.Finished status = machines.tryTo(machine, command);
                    output[0] = status.output();
                    return (status.exitCode() == 0) == succeeds && !output[0].contains("silent");
                },
                () -> output[0]);
        return output[0];
    }
}
