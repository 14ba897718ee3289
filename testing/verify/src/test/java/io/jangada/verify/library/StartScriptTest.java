package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.StartScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code ./jangada} finds Java and when it builds. */
final class StartScriptTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;

    StartScriptTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void javaMayBeAProgramThatStartsTheRealOne() throws IOException {
        program("shim/bin/java", "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");
        assertThat(succeeds(StartScript.command("--help"), "JAVA_HOME=" + folder.resolve("shim")))
                .contains("Usage: jangada", "class-archive");
    }

    @Test
    @Tag("slow")
    void theVersionHasTheReleaseAndTheCommit() {
        assertThat(succeeds(StartScript.command("--version")))
                .containsPattern("(?m)^jangada \\Q" + PublishedPomTest.version() + "\\E \\(commit "
                        + (Files.exists(SourceTree.root().resolve(".git")) ? "[0-9a-f]{8,}" : "\\w+") + "\\)$");
    }

    @Test
    void theUserMayChooseTheGarbageCollector() {
        succeeds(StartScript.command("server", "--version"), "JANGADA_JAVA_OPTS=-Xmx1g -XX:+UseSerialGC");
    }

    @Test
    void aCommandBuildsOnlyIfItsOwnSourcesHaveChanged() throws IOException {
        Path script = program("jangada", "");
        Files.writeString(script, Files.readString(SourceTree.root().resolve("jangada")));
        Files.createSymbolicLink(folder.resolve("deploy"), SourceTree.root().resolve("deploy"));
        program("jdk/bin/java", "echo 'version \"25\"'");
        Path maven = program("mvn", "echo \"$@\" | grep -o ':jangada[a-z-]*' >>built");
        for (String module :
                "server/server server/cli bench/benchmarks bench/others testing/testkit testing/labs".split(" ")) {
            program(module + "/target/jangada-1.jar", "");
        }
        String[] variables = {"JAVA_HOME=" + folder.resolve("jdk"), "JANGADA_MVN=" + maven};
        List<String> get = List.of(script.toString(), "get");
        List<String> bench = List.of(script.toString(), "bench", "raw");

        succeeds(bench, variables);
        succeeds(bench, variables);
        succeeds(get, variables);
        assertThat(folder.resolve("built")).content().isEqualTo(":jangada-bench\n");

        change("bench/benchmarks/src/main/A.java");
        succeeds(get, variables);
        succeeds(List.of(script.toString(), "bench", "--compare", "jraft"), variables);
        change("testing/testkit/src/main/A.java");
        succeeds(get, variables);
        succeeds(List.of(script.toString(), "lab"), variables);
        change("library/core/src/main/A.java");
        succeeds(get, variables);
        assertThat(folder.resolve("built"))
                .content()
                .isEqualTo(":jangada-bench\n:jangada-bench-others\n:jangada-labs\n:jangada-cli\n");
    }

    private void change(String source) throws IOException {
        Files.setLastModifiedTime(
                program(source, ""), FileTime.from(Instant.now().plusSeconds(60)));
    }

    private Path program(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }

    private String succeeds(List<String> command, String... variables) {
        List<String> words = new ArrayList<>(List.of("env"));
        words.addAll(List.of(variables));
        words.addAll(command);
        ChildProcess.Finished finished = ChildProcess.run(words, folder, "", LIMIT);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }
}
