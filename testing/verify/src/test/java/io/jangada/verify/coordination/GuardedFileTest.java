package io.jangada.verify.coordination;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members and a remote client guard a file, while the test stops and kills each holder before its write. */
@Timeout(600)
@Tag("process")
final class GuardedFileTest {
    private record Holder(int instance, long token) {}

    private final List<String> addresses = FreePorts.addresses(6);
    private final Map<Integer, ChildProcess> processes = new TreeMap<>();
    private final Path folder;
    private int starts;

    GuardedFileTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() {
        processes.values().forEach(ChildProcess::kill9);
    }

    private void start(int instance) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                ServerCommand.SHORT_RUN,
                "-XX:+UseSerialGC",
                "-cp",
                ServerCommand.classPath().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                GuardedFileProgram.class.getName(),
                "" + instance));
        command.addAll(addresses);
        processes.put(instance, ChildProcess.start(command, folder, Map.of(), folder.resolve("log" + ++starts)));
    }

    /** Lets all holders write, until one of the wanted instances has read with a token above the given one. */
    private Holder awaitHolder(Predicate<Integer> wanted, long afterToken) throws IOException, InterruptedException {
        while (true) {
            for (Map.Entry<Integer, ChildProcess> each : processes.entrySet()) {
                assertThat(each.getValue().isAlive()).as(each.getValue().log()).isTrue();
                for (String line : each.getValue()
                        .log()
                        .lines()
                        .filter(text -> text.startsWith("holding "))
                        .toList()) {
                    Holder holder = new Holder(each.getKey(), Long.parseLong(line.substring("holding ".length())));
                    if (holder.token == afterToken || Files.exists(folder.resolve("go" + holder.token))) {
                        continue;
                    } else if (holder.token > afterToken && wanted.test(holder.instance)) {
                        return holder;
                    }
                    letWrite(holder);
                }
            }
            Thread.sleep(10);
        }
    }

    /** Waits for the write, so that no process is stopped while it has the file open. */
    private boolean letWrite(Holder holder) throws IOException, InterruptedException {
        Files.createFile(folder.resolve("go" + holder.token));
        ChildProcess process = requireNonNull(processes.get(holder.instance));
        while (!process.log().contains("ed " + holder.token)) {
            Thread.sleep(10);
        }
        return process.log().contains("accepted " + holder.token);
    }

    @Test
    void noWriteOfAStaleHolderIsAccepted() throws Exception {
        Files.writeString(folder.resolve(GuardedFileProgram.FILE), "0 0 read\n");
        IntStream.rangeClosed(1, 4).forEach(this::start);
        List<Integer> victims = List.of(1, 2, 4, 4, 3);
        for (int round = 0; round < victims.size(); round++) {
            int victim = victims.get(round);
            Holder stale = awaitHolder(instance -> instance == victim, 0);
            ChildProcess process = requireNonNull(processes.get(victim));
            if (round % 2 == 0) {
                process.pause();
            } else {
                process.kill9();
                start(victim);
            }
            Holder next = awaitHolder(instance -> true, stale.token);
            // On a busy machine, the next holder can lose its lock too.
            while (!letWrite(next)) {
                next = awaitHolder(instance -> true, stale.token);
            }
            if (round % 2 == 0) {
                process.resume();
                assertThat(letWrite(stale))
                        .as("write with the stale token of %s", stale)
                        .isFalse();
                while (!process.log().matches("(?s).*rejected " + stale.token + ".*\nlost\n.*")) {
                    Thread.sleep(10);
                }
            }
        }
        stop();
        List<Long> written = Files.readAllLines(folder.resolve(GuardedFileProgram.FILE)).stream()
                .filter(line -> line.endsWith("wrote"))
                .map(line -> Long.parseLong(line.split(" ")[1]))
                .toList();
        assertThat(written)
                .hasSizeGreaterThanOrEqualTo(victims.size())
                .isEqualTo(LongStream.rangeClosed(1, written.size()).boxed().toList());
    }
}
