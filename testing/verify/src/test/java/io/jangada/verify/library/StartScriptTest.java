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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code ./jangada} finds Java and when it builds. */
@Tag("process")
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
        createTree();
        assertThat(builtBy("bench", "raw")).containsExactly(":jangada-bench");
        assertThat(builtBy("bench", "raw")).isEmpty();
        assertThat(builtBy("get")).isEmpty();

        program("bench/benchmarks/src/main/A.java", "");
        assertThat(builtBy("get")).isEmpty();
        assertThat(builtBy("bench", "--compare", "jraft")).containsExactly(":jangada-bench-others");
        program("testing/testkit/src/main/A.java", "");
        program("examples/src/main/A.java", "");
        program("library/core/src/test/A.java", "");
        assertThat(builtBy("get")).isEmpty();
        assertThat(builtBy("lab")).containsExactly(":jangada-labs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "library/core/src/main/java/A.java",
                "integrations/objects/src/main/java/A.java",
                "a-new/module/src/main/java/A.java",
                "server/server/src/main/resources/a.js",
                "server/cli/pom.xml",
                "bom/pom.xml",
                "pom.xml",
                ".mvn/maven.config"
            })
    void aChangedFileCausesABuild(String name) throws IOException {
        createTree();
        program(name, "");
        builtBy("get");
        assertThat(builtBy("get")).isEmpty();
        program(name, "changed");
        assertThat(builtBy("get")).containsExactly(":jangada-cli");
    }

    @Test
    void aDeletedSourceCausesABuild() throws IOException {
        createTree();
        Path source = program("library/core/src/main/java/A.java", "");
        builtBy("get");
        Files.delete(source);
        assertThat(builtBy("get")).containsExactly(":jangada-cli");
    }

    /** Creates a source tree with the real script, and with scripts in place of Java and Maven. */
    private void createTree() throws IOException {
        Files.writeString(
                program("jangada", ""), Files.readString(SourceTree.root().resolve("jangada")));
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("deploy")).resolve("archive"),
                SourceTree.root().resolve("deploy/archive"));
        program("jdk/bin/java", "echo 'version \"25\"'");
        program("mvn", "echo \"$@\" | grep -o ':jangada[a-z-]*' >>built");
        for (String module :
                "server/server server/cli bench/benchmarks bench/others testing/testkit testing/labs".split(" ")) {
            program(module + "/target/jangada-1.jar", "");
        }
    }

    /** Runs a command, and returns the modules that it has built. */
    private List<String> builtBy(String... words) throws IOException {
        Path built = Files.writeString(folder.resolve("built"), "");
        List<String> command = new ArrayList<>(List.of(words));
        command.addFirst(folder.resolve("jangada").toString());
        succeeds(command, "JAVA_HOME=" + folder.resolve("jdk"), "JANGADA_MVN=" + folder.resolve("mvn"));
        // The next change must be newer than this build, even if the file system has a coarse clock.
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(each -> !Files.isSymbolicLink(each)).toList()) {
                Instant modified = Files.getLastModifiedTime(file).toInstant();
                Files.setLastModifiedTime(file, FileTime.from(modified.minusSeconds(60)));
            }
        }
        return Files.readAllLines(built);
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
