package io.jangada.verify.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.InteractiveProcess;
import io.jangada.verify.process.Release;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows docs/upgrading.md with hosts and single nodes, under load. The program is compiled against a real build of an
 * earlier release, and then runs with that release and with this build.
 */
@Tag("release")
@Timeout(3_600)
final class LibraryUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int MISSED_NUMBERS = 30;
    private static final String CURRENT =
            ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(":"));

    private final Path folder;
    private final List<String> addresses = FreePorts.addresses(3);
    private final List<InteractiveProcess> starts = new ArrayList<>();
    private final Map<Integer, InteractiveProcess> running = new HashMap<>();
    private String kind = "";

    LibraryUpgradeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void killAll() {
        starts.forEach(InteractiveProcess::close);
    }

    static Stream<Arguments> upgrades() {
        // The program needs hosts, which 0.1.0 lacks.
        return Release.selected().stream()
                .filter(old -> old != Release.V0_1_0)
                .flatMap(old -> Stream.of(
                        Arguments.of(old, "host", old.readsCurrentFolders()), Arguments.of(old, "node", true)));
    }

    @ParameterizedTest
    @MethodSource("upgrades")
    void aGroupUpgradesMemberByMember(Release old, String kindOfMember, boolean canGoBack) throws IOException {
        kind = kindOfMember;
        compileAgainst(old);
        for (int id = 1; id <= 3; id++) {
            start(id, old.classPath());
        }
        awaitNumbers(1);
        restart(CURRENT, 1, 2);
        if (canGoBack) {
            restart(old.classPath(), 1, 2);
            restart(CURRENT, 1, 2, 3);
            restart(old.classPath(), 1, 2, 3);
        } else {
            stop(1);
            ChildProcess.Finished refusal = ChildProcess.run(command(1, old.classPath()), folder, "close\n", LIMIT);
            assertThat(refusal.exitCode()).as(refusal.output()).isNotZero();
            assertThat(refusal.output()).contains("version");
            start(1, CURRENT);
        }
        restart(CURRENT, 3, 2, 1);
        requireAllAcknowledgedNumbers();
    }

    private void compileAgainst(Release release) throws IOException {
        Path source = SourceTree.files("SequenceProgram.java").get(0);
        String javac = Path.of(ServerCommand.java()).resolveSibling("javac").toString();
        ChildProcess.Finished compiler = ChildProcess.run(
                List.of(javac, "-proc:none", "-cp", release.classPath(), "-d", "program", source.toString()),
                folder,
                "",
                LIMIT);
        assertThat(compiler.exitCode()).as(compiler.output()).isZero();
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d %level %message%n</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="out"/></root>
                </configuration>
                """);
    }

    private List<String> command(int id, String classPath) {
        List<String> command = new ArrayList<>(List.of(ServerCommand.java(), "-Xmx256m", ServerCommand.SHORT_RUN));
        command.addAll(List.of("-Dlogback.configurationFile=logback.xml", "-cp", "program:" + classPath));
        command.addAll(List.of(SequenceProgram.class.getName(), kind, "" + id, "" + starts.size()));
        command.addAll(addresses);
        return command;
    }

    private void start(int id, String classPath) {
        InteractiveProcess process = InteractiveProcess.start(command(id, classPath), folder, starts.size() + ".log");
        starts.add(process);
        running.put(id, process);
    }

    private void stop(int id) {
        InteractiveProcess process = Objects.requireNonNull(running.remove(id));
        process.say("close");
        assertThat(process.awaitExit(LIMIT)).as(this::logs).isZero();
    }

    private void restart(String classPath, int... ids) {
        for (int id : ids) {
            stop(id);
            awaitNumbers(MISSED_NUMBERS);
            start(id, classPath);
            awaitNumbers(MISSED_NUMBERS);
        }
    }

    /** Waits until each running member has this many further numbers acknowledged. */
    private void awaitNumbers(int count) {
        for (InteractiveProcess process : running.values()) {
            int enough = acknowledged(process) + count;
            Waiting.until(count + " numbers", LIMIT, () -> acknowledged(process) >= enough, this::logs);
        }
    }

    private int acknowledged(InteractiveProcess process) {
        assertThat(running.values())
                .flatMap(each -> each.lines("lost: .*|.*" + Release.UNREADABLE_MESSAGE + ".*"))
                .isEmpty();
        return process.lines("acknowledged .*").size();
    }

    private void requireAllAcknowledgedNumbers() {
        for (int round = 0; round < 2; round++) {
            for (InteractiveProcess process : running.values()) {
                process.say("state");
                process.awaitLine(round, "state .*", LIMIT);
            }
        }
        long[] acknowledged = new long[SequenceProgram.MAX_STARTS];
        for (int start = 0; start < starts.size(); start++) {
            acknowledged[start] = acknowledged(starts.get(start));
        }
        List<String> states = running.values().stream()
                .map(process -> process.awaitLine(1, "state .*", LIMIT))
                .distinct()
                .toList();
        assertThat(states).hasSize(1);
        for (String group : states.get(0).replaceAll("state \\[\\[|]]", "").split("], \\[")) {
            long[] last =
                    Arrays.stream(group.split(", ")).mapToLong(Long::parseLong).toArray();
            for (int start = 0; start < last.length; start++) {
                // The outcome of the last command of a start is unknown.
                assertThat(last[start]).as("start %d", start).isBetween(acknowledged[start], acknowledged[start] + 1);
            }
        }
    }

    private String logs() {
        return running.values().stream()
                .map(process -> String.join("\n", process.lines("(?!acknowledged).*")))
                .map(log -> log.substring(Math.max(0, log.length() - 4_000)))
                .collect(Collectors.joining("\n----\n"));
    }
}
