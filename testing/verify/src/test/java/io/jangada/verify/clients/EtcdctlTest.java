package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Debian's etcdctl against each node of a cluster that {@code ./jangada dev} has started, and stops the cluster
 * with Ctrl-C. Continues it with TLS, and runs the commands that {@code ./jangada dev} prints.
 */
@Timeout(240)
@Tag("process")
final class EtcdctlTest {
    private static final Duration START_LIMIT = Duration.ofSeconds(90);

    private final Path folder;
    private final int basePort = FreePorts.takeRange(22);
    private final List<String> endpoints = IntStream.of(0, 10, 20)
            .mapToObj(offset -> "127.0.0.1:" + (basePort + offset))
            .toList();

    EtcdctlTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void commandsWorkOnEachNodeAndDataSurvivesARestartWithTls() {
        try (ChildProcess dev = startDev("dev.log")) {
            for (String endpoint : endpoints) {
                tryCommands(endpoint);
            }
            ctrlC(dev);
        }
        try (ChildProcess dev = startDev("secure.log", "--tls")) {
            assertThat(dev.log()).contains("https://" + endpoints.get(0) + ",https://" + endpoints.get(1));
            assertThat(run(printed(dev, "put greeting hello"))).isEqualTo("OK\n");
            assertThat(run(printed(dev, "endpoint status"))).contains("https://" + endpoints.get(2));
            assertThat(run(printed(dev, "get greeting").replace("greeting", "kept")))
                    .isEqualTo("kept\nstays\n");
            ctrlC(dev);
        }
    }

    /** Returns the command with these words that {@code ./jangada dev} has printed for users to copy. */
    private static String printed(ChildProcess dev, String words) {
        return dev.log()
                .lines()
                .filter(line -> line.startsWith("  ") && line.contains(words))
                .findFirst()
                .orElseThrow(() -> new AssertionError("'" + words + "' is missing in\n" + dev.log()));
    }

    private static String run(String printed) {
        // Beside other tests, the first TLS connection of new processes can take longer than the default limits.
        String command = printed
                + (printed.contains("etcdctl") ? " --dial-timeout 30s --command-timeout 30s" : " --timeout 30000");
        ChildProcess.Finished finished = ChildProcess.run(
                List.of("env", "ETCDCTL_API=3", "bash", "-c", command), SourceTree.root(), "", Duration.ofSeconds(60));
        assertThat(finished.exitCode()).as("%s%n%s", command, finished.output()).isZero();
        return Etcdctl.withoutWarnings(finished.output());
    }

    private void tryCommands(String endpoint) {
        Etcdctl etcdctl = new Etcdctl(folder, List.of(endpoint)).patient();
        assertThat(etcdctl.call("put", "kept", "stays")).isEqualTo("OK\n");
        assertThat(etcdctl.call("endpoint", "status", "-w", "table"))
                .contains("IS LEADER")
                .contains(endpoint);
        etcdctl.awaitStartedMembers(3);
    }

    private ChildProcess startDev(String log, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "dev", "--data-dir", folder.resolve("the data").toString(), "--base-port", Integer.toString(basePort)));
        words.addAll(List.of(options));
        ChildProcess dev = ChildProcess.start(
                ChildProcess.interruptible(StartScript.command(words.toArray(String[]::new))),
                folder,
                Map.of("JAVA_HOME", System.getProperty("java.home"), "JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1"),
                folder.resolve(log));
        Waiting.until(
                "./jangada dev serves",
                START_LIMIT,
                () -> {
                    if (!dev.isAlive()) {
                        throw new AssertionError("./jangada dev has exited\n" + dev.log());
                    }
                    return dev.log().contains("Ctrl-C stops all nodes");
                },
                dev::log);
        return dev;
    }

    /** Sends Ctrl-C. The command and its nodes must stop with exit code 0. */
    private static void ctrlC(ChildProcess dev) {
        List<ProcessHandle> nodes = dev.children();
        assertThat(nodes).as("processes of the nodes").hasSizeGreaterThanOrEqualTo(3);
        assertThat(nodes)
                .as("nodes run the server jar, which does not contain the testkit")
                .allMatch(node -> node.info().commandLine().orElse("").contains("/server/server/target/"));
        dev.interrupt();
        assertThat(dev.awaitExit(START_LIMIT)).as(dev.log()).isZero();
        Waiting.until(
                "all nodes have stopped",
                START_LIMIT,
                () -> nodes.stream().noneMatch(ProcessHandle::isAlive),
                dev::log);
    }
}
