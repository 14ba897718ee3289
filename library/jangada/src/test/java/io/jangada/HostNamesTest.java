package io.jangada;

import static io.jangada.rig.Outcomes.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.ports.FreePorts;
import io.jangada.transport.Secrets;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Instances in a process whose names come from a file. Only Linux has all addresses 127.0.x.y. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("process")
class HostNamesTest {
    private static final String LOGGING =
            "<configuration><appender name='c' class='ch.qos.logback.core.ConsoleAppender'>"
                    + "<encoder><pattern>%msg%n</pattern></encoder></appender>"
                    + "<root level='WARN'><appender-ref ref='c'/></root></configuration>";

    private final Path folder;
    private final int port = FreePorts.takeRange(1);
    private @Nullable Process process;

    HostNamesTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The arguments are a folder, the list, and {@code self} or {@code self=listen} for each instance. */
    public static void main(String[] args) throws Exception {
        List<RaftNode<?>> nodes = new ArrayList<>();
        Secrets.create(Path.of(args[0], "secret"));
        for (int i = 2; i < args.length; i++) {
            String[] parts = args[i].split("=", -1);
            Jangada<String> builder = Jangada.builder(new Lines())
                    .members(MemberList.of(List.of(args[1].split(",", -1))).self(parts[0]))
                    .secret(Path.of(args[0], "secret"))
                    .directory(Path.of(args[0], "n" + i));
            nodes.add((parts.length > 1 ? builder.listen(parts[1]) : builder).start());
        }
        for (RaftNode<?> node : nodes) {
            await(node, NodeStatus::ready);
        }
        System.out.println("all are ready");
    }

    private void start(String hosts, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-Dsun.net.inetaddr.ttl=0",
                "-Dlogback.configurationFile=" + Files.writeString(folder.resolve("log.xml"), LOGGING),
                "-Dsun.net.inetaddr.negative.ttl=0",
                "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), hosts),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                folder.toString()));
        Collections.addAll(command, arguments.replace(":P", ":" + port).split(" ", -1));
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        ProcessHandle handle = process.toHandle();
        // A read of its output ignores the interrupt of the timeout.
        CompletableFuture.delayedExecutor(90, TimeUnit.SECONDS).execute(handle::destroyForcibly);
    }

    private void awaitLine(String part) {
        BufferedReader output = requireNonNull(process).inputReader();
        assertThat(output.lines().anyMatch(line -> line.contains(part)))
                .as(part)
                .isTrue();
    }

    @AfterEach
    void stop() throws InterruptedException {
        requireNonNull(process).destroyForcibly().waitFor();
    }

    @Test
    void aNameOfSeveralInstancesIsRefused() throws IOException {
        start("127.0.0.10 a\n127.0.0.11 a\n", "a:P a:P");
        awaitLine("leads to several instances");
    }

    @Test
    void anOwnNameWithALoopbackAddressIsReported() throws IOException {
        start("127.0.1.1 a\n", "a:P,b:P a:P");
        awaitLine("loopback address 127.0.1.1");
    }

    @Test
    void theStartWaitsForTheEndOfAStaleRecord() throws IOException {
        start("192.0.2.1 a\n", "a:P a:P");
        awaitLine("may be stale");
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 a\n");
        awaitLine("all are ready");
    }

    @Test
    void anInstanceIsFoundAtTheSecondRecordOfItsName() throws IOException {
        start("127.0.0.10 a\n127.0.0.12 b\n127.0.0.11 b\n", "a:P,b:P a:P b:P=127.0.0.11:P");
        awaitLine("all are ready");
    }
}
