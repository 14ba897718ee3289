package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.StartScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the launcher finds the memory of a server and divides it. A script in place of Java prints the options. */
@Tag("process")
final class LauncherTest {
    private final Path folder;
    private int javaVersion = 25;

    LauncherTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @ParameterizedTest
    @CsvSource({
        "256m, 64, 32, Serial",
        "512Mi, 192, 96, G1",
        "1073741824, 448, 224, G1",
        "1.5g, 704, 256, G1",
        "'1g\r', 448, 224, G1",
        "8g, 4032, 1344, G1",
        "1t, 30720, 10240, G1"
    })
    void sizesFollowTheMemory(String memory, int heap, int direct, String collector) throws IOException {
        assertThat(options("JANGADA_MEMORY=" + memory))
                .contains(
                        "-Xmx" + heap + "m", "-XX:MaxDirectMemorySize=" + direct + "m", "-XX:+Use" + collector + "GC");
    }

    @ParameterizedTest
    @CsvSource({
        "JANGADA_JAVA_OPTS=-Xmx6g, -XX:MaxDirectMemorySize=2048m, -Xmx448m",
        "JANGADA_JAVA_OPTS=-Xmx40m, -Xms40m, -Xms48m",
        "JANGADA_JAVA_OPTS=-Xms2g, -Xmx2049m, -Xms48m",
        "JANGADA_JAVA_OPTS=-XX:MaxRAMPercentage=70, -XX:MaxRAMPercentage=70, -Xmx448m",
        "JANGADA_JAVA_OPTS=@options, @options, -XX:+UseG1GC",
        "JAVA_TOOL_OPTIONS=-XX:+UseZGC, -Xmx448m, -XX:+UseG1GC",
        "JAVA_TOOL_OPTIONS=-XX:-ExitOnOutOfMemoryError, -Xmx448m, -XX:+ExitOnOutOfMemoryError",
        "JDK_JAVA_OPTIONS=-XX:MaxDirectMemorySize=1g, -Xmx448m, -XX:MaxDirectMemorySize=224m"
    })
    void optionsOfTheUserWin(String variable, String present, String absent) throws IOException {
        write("options", "-XX:+UseParallelGC # -Xmx1m");
        assertThat(options("JANGADA_MEMORY=1g", variable)).contains(present).doesNotContain(absent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "object", "recover", "snapshot"})
    void aCommandThatLoadsDataHasTheHeapOfAServerOrOfTheUser(String name) throws IOException {
        assertThat(launch(name, "JANGADA_MEMORY=1g").output().lines()).contains("-Xmx448m");
        assertThat(launch(name, "JANGADA_JAVA_OPTS=-Xmx8g").output().lines())
                .filteredOn(option -> option.startsWith("-Xmx"))
                .containsExactly("-Xmx8g");
    }

    /** Java 27 warns of the old name, and earlier versions reject the new one. */
    @ParameterizedTest
    @CsvSource({
        "26, '', -XX:InitiatingHeapOccupancyPercent=70",
        "27, '', -XX:G1IHOP=70",
        "27, -XX:G1IHOP=50, ''",
        "27, -XX:InitiatingHeapOccupancyPercent=50, ''"
    })
    void theMarkingThresholdHasTheNameThatJavaExpects(int java, String chosen, String added) throws IOException {
        javaVersion = java;
        assertThat(options("JANGADA_MEMORY=1g", "JAVA_TOOL_OPTIONS=" + chosen))
                .filteredOn(option -> option.matches(".*(IHOP|Occupancy).*"))
                .isEqualTo(added.lines().toList());
    }

    @Test
    void aUserCanDenyUnsafe() throws IOException {
        String allow = "--sun-misc-unsafe-memory-access=allow";
        assertThat(options()).contains(allow);
        assertThat(options("JDK_JAVA_OPTIONS=--sun-misc-unsafe-memory-access=deny"))
                .doesNotContain(allow);
    }

    /** Java crashes with an archive that a full disk or an interrupted copy has shortened. */
    @ParameterizedTest
    @CsvSource({
        "server, whole, 5, true",
        "server, who, 5, false",
        "server, whole, '', false",
        "client, whole, 5, true",
        "client, who, 5, false"
    })
    void onlyACompleteClassArchiveIsUsed(String kind, String content, String size, boolean used) {
        String script =
                SourceTree.root().resolve("deploy/archive/libexec/classes.bash").toString();
        String check = """
                . "$0"; server_jar=./server.jar jar=./cli.jar java_release=25 chosen=
                find_archive "$3"; printf %s "$1" >"$archive"; [ -z "$2" ] || echo "$2" >"$archive.size"
                find_archive "$3"; echo "${archive_options[0]:-none}"
                """;
        assertThat(run(List.of("bash", "-euc", check, script, content, size, kind))
                        .output())
                .startsWith(used ? "-XX:AOTCache=" : "none");
    }

    @Test
    void aFailedClassArchivePrintsItsCause() {
        String libexec = SourceTree.root().resolve("deploy/archive/libexec").toString();
        String check = """
                . "$0/java.bash"; . "$0/classes.bash"
                failing() { echo the cause; return 1; }
                java=failing java_release= chosen= server_jar=./server.jar jar=./cli.jar options=()
                find_archive server; class_archive
                """;
        ChildProcess.Finished finished = run(List.of("bash", "-euc", check, libexec));
        assertThat(finished.exitCode()).isEqualTo(2);
        assertThat(finished.output()).contains("Cannot create the class archive", "the cause");
    }

    @Test
    void aSizeWithoutAUnitIsRejected() throws IOException {
        ChildProcess.Finished finished = launch("server", "JANGADA_MEMORY=4096");
        assertThat(finished.exitCode()).isEqualTo(2);
        assertThat(finished.output()).contains("JANGADA_MEMORY=4096", "at least 256m");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, max, 8192",
        "0::/, memory.max, 268435456, 256",
        "0::/, memory.max, 68719476736, 8192",
        "0::/system.slice/jangada.service, system.slice/jangada.service/memory.max, 12884901888, 12288",
        "0::/system.slice/jangada.service, system.slice/memory.high, 1073741824, 1024",
        "4:memory:/docker/abc, memory/memory.limit_in_bytes, 536870912, 512",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, 8192"
    })
    void theMemoryIsTheLimitOfTheControlGroupOrHalfOfTheMachine(String group, String file, String limit, String memory)
            throws IOException {
        write("proc/meminfo", "MemTotal:       16777216 kB");
        write("proc/self/cgroup", "5:cpu,cpuacct:/other\n" + group);
        write("sys/fs/cgroup/" + file, limit);
        String script =
                SourceTree.root().resolve("deploy/archive/libexec/memory.bash").toString();
        assertThat(run(List.of("bash", "-euc", ". \"$0\"; detect_memory .", script))
                        .output())
                .isEqualTo(memory + "\n");
    }

    private List<String> options(String... variables) throws IOException {
        ChildProcess.Finished finished = launch("server", variables);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output().lines().toList();
    }

    private ChildProcess.Finished launch(String name, String... variables) throws IOException {
        write("jdk/release", "JAVA_VERSION=\"" + javaVersion + "\"");
        assertThat(write("jdk/bin/java", "#!/bin/sh\nprintf '%s\\n' \"$@\"")
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        List<String> command = new ArrayList<>(List.of("env", "-i", "PATH=" + System.getenv("PATH")));
        command.add("JAVA_HOME=" + folder.resolve("jdk"));
        command.addAll(List.of(variables));
        command.addAll(StartScript.command(name));
        return run(command);
    }

    private ChildProcess.Finished run(List<String> command) {
        return ChildProcess.run(command, folder, "", Duration.ofMinutes(1));
    }

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text + "\n");
    }
}
