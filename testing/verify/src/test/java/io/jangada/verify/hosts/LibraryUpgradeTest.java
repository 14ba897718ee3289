package io.jangada.verify.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.transport.Secrets;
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
import org.junit.jupiter.params.provider.CsvSource;

/** Follows docs/upgrading.md with hosts and single nodes of the last release, under load. */
@Timeout(2_400)
@Tag("process")
final class LibraryUpgradeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int MISSED_NUMBERS = 10;
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String CURRENT =
            ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(":"));

    private final String old = Release.last().classPath();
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

    @ParameterizedTest
    @CsvSource({"node, 1", "host, " + SequenceProgram.GROUPS_OF_A_HOST})
    void aGroupUpgradesMemberByMemberAndGoesBack(String kindOfMember, int groups) throws IOException {
        kind = kindOfMember;
        Secrets.create(folder.resolve("secret"));
        String oldProgram = compile();
        startAll(oldProgram, folder);
        awaitNumbers(1);
        int saved = acknowledged(starts.get(0));
        order(starts.get(0), "export");

        // Only old members run while member 1 is stopped, so old ones lead and send the snapshots.
        restart(CURRENT, groups, 1, 2);
        // Likewise, upgraded members lead and send the snapshots here. The stopped member keeps the way back.
        restart(oldProgram, groups, 3, 2, 1);
        restart(CURRENT, groups, 1, 2, 3);
        // The members store entries and snapshots after all are upgraded.
        running.values().forEach(process -> order(process, "snapshot"));
        requireAllAcknowledgedNumbers();
        IDS.forEach(this::stop);

        if (Release.opensOrLeavesUnchanged(
                IDS.stream().map(id -> folder.resolve("data-" + id)).toList(),
                () -> startAll(oldProgram, folder),
                () -> running.values().stream().allMatch(process -> acknowledged(process) > 0),
                () -> running.values().stream().noneMatch(InteractiveProcess::isAlive),
                this::logs)) {
            requireAllAcknowledgedNumbers();
        }
        killAll();

        startAll(oldProgram, folder.resolve("restored"));
        awaitNumbers(1);
        assertThat(state()).hasSize(groups).allSatisfy(last -> {
            assertThat(last[0]).isGreaterThanOrEqualTo(saved);
            assertThat(last[IDS.size()]).as("numbers after the backup").isZero();
        });
    }

    /** Compiles the program with the last release, and returns its class path. */
    private String compile() throws IOException {
        Path source = SourceTree.files("SequenceProgram.java").get(0);
        String javac = Path.of(ServerCommand.java()).resolveSibling("javac").toString();
        ChildProcess.Finished compiler = ChildProcess.run(
                List.of(javac, "-proc:none", "-cp", old, "-d", "program", source.toString()), folder, "", LIMIT);
        assertThat(compiler.exitCode()).as(compiler.output()).isZero();
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d %level %message%n</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="out"/></root>
                </configuration>
                """);
        return folder.resolve("program") + ":" + old;
    }

    private void startAll(String classPath, Path place) {
        IDS.forEach(id -> start(id, classPath, place));
    }

    private void start(int id, String classPath, Path place) {
        List<String> command =
                new ArrayList<>(List.of(ServerCommand.java(), "-Xmx256m", "-XX:+UseSerialGC", ServerCommand.SHORT_RUN));
        command.addAll(List.of("-Dlogback.configurationFile=" + folder.resolve("logback.xml"), "-cp", classPath));
        command.add("-Dsecret=" + folder.resolve("secret"));
        command.addAll(List.of(SequenceProgram.class.getName(), kind, "" + id, "" + starts.size()));
        command.addAll(addresses);
        InteractiveProcess process = InteractiveProcess.start(command, place, starts.size() + ".log");
        starts.add(process);
        running.put(id, process);
    }

    /** Sends a command, and returns the response without its first word. */
    private static String order(InteractiveProcess process, String command) {
        String response = command + " (done|\\[.*)";
        int earlier = process.lines(response).size();
        process.say(command);
        return process.awaitLine(earlier, response, LIMIT).substring(command.length() + 1);
    }

    private void stop(int id) {
        InteractiveProcess process = Objects.requireNonNull(running.remove(id));
        process.say("close");
        assertThat(process.awaitExit(LIMIT)).as(this::logs).isZero();
    }

    /** Restarts the members in turn with a class path. Each needs a snapshot of every group. */
    private void restart(String classPath, int groups, int... ids) {
        for (int id : ids) {
            stop(id);
            awaitNumbers(MISSED_NUMBERS);
            running.values().forEach(process -> order(process, "snapshot"));
            String senders = running.values().stream()
                    .map(process -> "" + starts.indexOf(process))
                    .collect(Collectors.joining("|"));
            start(id, classPath, folder);
            awaitNumbers(MISSED_NUMBERS);
            for (int group = 0; group < groups; group++) {
                starts.get(starts.size() - 1)
                        .awaitLine(0, "group " + group + " restored from start (" + senders + ")", LIMIT);
            }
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
        for (long[] last : state()) {
            for (int start = 0; start < starts.size(); start++) {
                long known = acknowledged(starts.get(start));
                // The outcome of the last command of a start is unknown.
                assertThat(last[start]).as("start %d", start).isBetween(known, known + 1);
            }
        }
    }

    /** Stops the load, and returns for each group the last number of each start. All members must agree. */
    private List<long[]> state() {
        running.values().forEach(process -> order(process, "state"));
        List<String> states = running.values().stream()
                .map(process -> order(process, "state"))
                .distinct()
                .toList();
        assertThat(states).hasSize(1);
        return Stream.of(states.get(0).replaceAll("\\[\\[|]]", "").split("], \\["))
                .map(group ->
                        Stream.of(group.split(", ")).mapToLong(Long::parseLong).toArray())
                .toList();
    }

    private String logs() {
        return running.values().stream()
                .map(process -> String.join("\n", process.lines("(?!acknowledged).*")))
                .map(log -> log.substring(Math.max(0, log.length() - 4_000)))
                .collect(Collectors.joining("\n----\n"));
    }
}
