package io.jangada.verify.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.core.config.Limits;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.stored.QueueProgram.Jobs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/library/objects/evolution.md with folders that the real release 0.7.0 has written. */
@Timeout(2_400)
@Tag("process")
final class DeprecatedModeTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int MAX_COMMAND_BYTES = 1_000;
    private static String oldProgram = "";

    private final List<String> addresses = FreePorts.addresses(3);
    private final List<Replicated<Jobs>> members = new ArrayList<>();
    private final Path folder;

    DeprecatedModeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The build of 0.7.0 has only the server and its modules. That of 0.8.0 has the libraries of objects. */
    @BeforeAll
    static void compileTheOldProgram(@TempDir Path classes) throws IOException {
        Release release = Release.of("0.7.0");
        String libraries;
        try (Stream<Path> jars = Files.list(Release.of("0.8.0").source("server/cli/target/lib"))) {
            libraries = Stream.concat(
                            jars.filter(jar -> jar.getFileName().toString().matches("(jackson|objenesis)-.*")),
                            ServerCommand.classPath().stream()
                                    .filter(jar -> jar.getFileName().toString().startsWith("jspecify-")))
                    .map(jar -> ":" + jar)
                    .collect(Collectors.joining("", release.classPath(), ""));
        }
        String script = """
                sed s/Replicated.transactional/Replicated.builder/ "$3" > QueueProgram.java
                "$1" -proc:none -nowarn -cp "$2" -d . QueueProgram.java \
                    $(find "$4"/{objects,remote}/src/main/java/io -name '*.java')
                """;
        ChildProcess.Finished compiler = ChildProcess.run(
                List.of(
                        "bash",
                        "-c",
                        script,
                        "bash",
                        Path.of(ServerCommand.java()).resolveSibling("javac").toString(),
                        libraries,
                        SourceTree.files("QueueProgram.java").get(0).toString(),
                        release.source("integrations").toString()),
                classes,
                "",
                LIMIT);
        assertThat(compiler.exitCode()).as(compiler.output()).isZero();
        oldProgram = classes + ":" + libraries;
    }

    @AfterEach
    void stopAll() {
        members.forEach(Replicated::close);
        members.clear();
    }

    private String runOld(String folders, String... steps) {
        List<String> command =
                new ArrayList<>(List.of(ServerCommand.java(), ServerCommand.SHORT_RUN, "-cp", oldProgram));
        command.addAll(List.of(QueueProgram.class.getName(), String.join(",", addresses), folders));
        command.addAll(List.of(steps));
        ChildProcess.Finished run = ChildProcess.run(command, folder, "", LIMIT);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output()
                .lines()
                .filter(line -> line.startsWith("content "))
                .findAny()
                .orElseThrow();
    }

    private Replicated<Jobs> start(int number) throws IOException {
        Replicated.Builder<Jobs> builder = Replicated.transactional(() -> new Jobs(new Table<>()));
        Replicated<Jobs> member = QueueProgram.member(builder, addresses, number, folder.resolve("data" + number))
                .node(node -> node.limits(Limits.DEFAULT.withMaxCommandBytes(MAX_COMMAND_BYTES)))
                .start();
        members.add(member);
        return member;
    }

    private void assertMovesTo(String content, int events) throws IOException {
        for (int number = 2; number >= 0; number--) {
            start(number);
        }
        assertThat(members).map(QueueProgram::contentOf).containsOnly(content);
        assertThat(members.get(0).pendingEvents(100).join()).hasSize(events);
        long commands = members.get(0).execute(new QueueProgram.Note("new")).join();
        assertThat(members.get(1).node().compareStates(LIMIT).join().equal()).hasSize(3);
        stopAll();
        start(0);
        assertThat(start(1).read(state -> state.commands).join()).isEqualTo(commands);
        stopAll();
    }

    @Test
    void membersWithDifferentTailsGetTheOldStateAndKeepTheWayBack() throws IOException {
        // With this name in a row and in two events, the state needs several pieces.
        String z = "z".repeat(MAX_COMMAND_BYTES / 2);
        String content = runOld("data%d", z, "b", "snapshot1", z, "stop", "fail", "a", "snapshot0", "fail", "kill");

        assertMovesTo(content, 6);

        assertThat(runOld("data%d/OLD_FOLDER")).isEqualTo(content);
    }

    @Test
    void oneRefusalHoldsTheGroupUntilTheStepOfItsError() throws IOException {
        String content = runOld("data%d", "z", "b", "a", "take", "snapshot0", "snapshot1", "c", "kill");
        start(0);
        start(1).node().readBarrier().join();
        CompletableFuture<Long> held = members.get(0).execute(new QueueProgram.Note("held"));
        Path refusing = folder.resolve("data2");
        List<String> before = Release.checksums(List.of(refusing));
        byte[] lock = Files.readAllBytes(refusing.resolve("LOCK"));

        assertThatThrownBy(() -> start(2))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the order of jobs", "under release 0.7.0");

        assertThat(Release.checksums(List.of(refusing))).containsExactlyInAnyOrderElementsOf(before);
        assertThat(refusing.resolve("LOCK")).hasBinaryContent(lock);
        stopAll();
        assertThat(held).failsWithin(LIMIT);
        assertThat(runOld("data%d")).isEqualTo(content).doesNotContain("z=");
        assertMovesTo(content, 4);
    }
}
