package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers with the flags of the systemd unit, and checks after which exit codes the unit restarts them. */
@Tag("release")
final class PackagedUnitTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final List<Integer> ports = FreePorts.take(6);
    private final List<ChildProcess> started = new ArrayList<>();
    private final Path folder;
    private final List<String> unit;

    PackagedUnitTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.unit = Files.readAllLines(SourceTree.root().resolve("deploy/debian/jangada.service"));
    }

    @AfterEach
    void close() {
        started.forEach(ChildProcess::close);
    }

    @Test
    void restartsWhileTheCauseIsOutsideTheServer() throws IOException {
        try (ServerSocket busy = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertRestart(start(1, 1), true, "" + busy.getLocalPort());
        }
        assertRestart(start(2, 2, "--initial-cluster-state=existing"), true, "no member has answered");
        awaitServing(start(1, 1));
        assertRestart(start(3, 3, "--data-dir=" + folder.resolve("n1")), true, "in use by another server");
    }

    @Test
    void doesNotRestartWithTheFolderOfAnotherMember() {
        awaitServing(start(1, 1)).kill9();
        assertRestart(start(2, 2, "--data-dir=" + folder.resolve("n1")), false, "belongs to the member 'n1'");
        awaitServing(start(1, 1));
    }

    @Test
    void doesNotBootstrapInTheEmptyFolderOfAnUnmountedDisk() throws IOException {
        ChildProcess first = awaitServing(start(1, 1));
        run(1, "put", "key", "kept");
        first.kill9();
        Files.move(folder.resolve("n1"), folder.resolve("disk"));
        Files.createDirectory(folder.resolve("n1"));

        assertRestart(start(1, 1), false, "delete " + folder.resolve("n1.started"));

        Files.delete(folder.resolve("n1"));
        Files.move(folder.resolve("disk"), folder.resolve("n1"));
        ChildProcess mounted = awaitServing(start(1, 1));
        assertThat(run(1, "get", "key")).contains("kept");
        mounted.kill9();

        Files.move(folder.resolve("n1"), folder.resolve("disk"));
        Files.delete(folder.resolve("n1.started"));
        awaitServing(start(1, 1));
    }

    @Test
    void doesNotRestartAfterASplitBrainWhoseAdviceWorks() throws IOException {
        ChildProcess first = awaitServing(start(1, 1));
        run(1, "put", "key", "kept");
        first.kill9();
        ChildProcess wrongMount = start(1, 3, "--data-dir=" + folder.resolve("empty"));
        List<ChildProcess> others = List.of(start(2, 3), start(3, 3));
        others.forEach(this::awaitServing);
        wrongMount.kill9();
        assertRestart(start(1, 3), false, "Stop the nodes of the other one, move their data folders away");

        others.forEach(ChildProcess::kill9);
        Files.move(folder.resolve("n2"), folder.resolve("moved2"));
        Files.move(folder.resolve("n3"), folder.resolve("moved3"));
        awaitServing(start(1, 3));
        run(1, "member", "add", "n2", "--peer-url=" + peerUrl(2));
        awaitServing(start(2, 2, "--initial-cluster-state=existing"));
        assertThat(run(2, "get", "key")).contains("kept");
    }

    private void assertRestart(ChildProcess server, boolean restarts, String advice) {
        int code = server.awaitExit(LIMIT);
        assertThat(code).isNotZero();
        assertThat(server.log().lines().filter(line -> line.matches("jangada: .*|.* ERROR .*|\\s+at .*")))
                .singleElement()
                .asString()
                .contains(advice);
        assertThat(words("RestartPreventExitStatus").contains("" + code))
                .as("exit code %d prevents a restart", code)
                .isNotEqualTo(restarts);
    }

    private List<String> words(String key) {
        return unit.stream()
                .filter(line -> line.startsWith(key + "="))
                .flatMap(line -> List.of(line.substring(key.length() + 1).split(" ", -1)).stream())
                .toList();
    }

    /** Starts a member of a cluster of this size. */
    private ChildProcess start(int member, int size, String... more) {
        List<String> command = words("ExecStart");
        List<String> flags = new ArrayList<>(command.subList(2, command.indexOf("--config")));
        flags.addAll(List.of(more));
        if (flags.stream().noneMatch(flag -> flag.startsWith("--data-dir"))) {
            flags.add("--data-dir=" + folder.resolve("n" + member));
        }
        flags.addAll(List.of(
                "--name=n" + member,
                "--listen-client-urls=http://" + endpoint(member),
                "--listen-peer-urls=" + peerUrl(member),
                IntStream.rangeClosed(1, size)
                        .mapToObj(other -> "n" + other + "=" + peerUrl(other))
                        .collect(Collectors.joining(",", "--initial-cluster=", ""))));
        Map<String, String> environment = words("Environment").stream()
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        // Each data folder stands for one machine.
        String data = flags.stream()
                .filter(flag -> flag.startsWith("--data-dir"))
                .findFirst()
                .orElseThrow()
                .split("=", 2)[1];
        environment.replace("JANGADA_STARTED_FILE", data + ".started");
        ChildProcess server = ChildProcess.start(
                ServerCommand.server(List.of(), flags), folder, environment, folder.resolve(started.size() + ".log"));
        started.add(server);
        return server;
    }

    private ChildProcess awaitServing(ChildProcess server) {
        Waiting.until("the server is ready", LIMIT, () -> server.log().contains("ready to serve"), server::log);
        return server;
    }

    private String run(int member, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--timeout=60000", "--endpoints=" + endpoint(member)));
        ChildProcess.Finished finished = LocalCommand.run(all.toArray(String[]::new));
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }

    private String endpoint(int member) {
        return "127.0.0.1:" + ports.get(member - 1);
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(2 + member);
    }
}
