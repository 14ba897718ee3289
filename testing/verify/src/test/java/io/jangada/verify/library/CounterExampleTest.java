package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.InteractiveProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the replicated counter in the README: it is short, equals its source, and runs with only the library on the
 * path.
 */
@Timeout(120)
final class CounterExampleTest {
    private static final int MAX_LINES = 40;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;

    CounterExampleTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theReadmeShowsTheSource() {
        String text = SourceTree.read(CounterProgram.source().resolveSibling("Bank.java"));
        assertThat(text.lines()).hasSizeLessThanOrEqualTo(MAX_LINES);
        assertThat(SourceTree.read(SourceTree.root().resolve("README.md"))).contains("```java\n" + text + "```\n");
    }

    /** Three processes on the class path add numbers in turn. Each prints the sum of all numbers. */
    @Test
    @Tag("process")
    void threeProcessesAgreeOnTheClassPath() {
        Path classes = CounterProgram.compile(folder);
        String classPath = classes + File.pathSeparator + LibraryPath.asText();
        List<InteractiveProcess> nodes = new ArrayList<>();
        List<String> addresses = FreePorts.addresses(3);
        for (int id = 1; id <= 3; id++) {
            List<String> command = new ArrayList<>(List.of(
                    ServerCommand.java(),
                    ServerCommand.SHORT_RUN,
                    "-cp",
                    classPath,
                    CounterProgram.NAME,
                    addresses.get(id - 1)));
            command.add(String.join(",", addresses));
            nodes.add(InteractiveProcess.start(command, folder, "counter-" + id + ".log"));
        }
        try {
            List<Long> sums = new ArrayList<>();
            for (int round = 0; round < 5; round++) {
                for (InteractiveProcess node : nodes) {
                    node.say("1");
                    sums.add(Long.valueOf(node.awaitLine(round, "[0-9]+", LIMIT)));
                }
            }
            assertThat(sums).isEqualTo(LongStream.rangeClosed(1, 15).boxed().toList());
        } finally {
            nodes.forEach(InteractiveProcess::close);
        }
    }

    /** Runs one node on the module path: the module descriptors name everything that it needs. */
    @Test
    @Tag("process")
    void oneProcessRunsOnTheModulePath() throws IOException {
        Path descriptor = folder.resolve("module-info.java");
        Files.writeString(descriptor, "module counter { requires io.jangada; exports io.jangada.examples; }\n");
        Path classes = CounterProgram.compile(
                folder, List.of("--module-path", LibraryPath.asText()), List.of(descriptor, CounterProgram.source()));
        String address = "127.0.0.1:" + FreePorts.next();
        ChildProcess.Finished finished = ChildProcess.run(
                List.of(
                        ServerCommand.java(),
                        ServerCommand.SHORT_RUN,
                        "--module-path",
                        classes + File.pathSeparator + LibraryPath.asText(),
                        "--module",
                        "counter/" + CounterProgram.NAME,
                        address,
                        address),
                folder,
                "5\n7\n",
                LIMIT);
        assertThat(numbers(finished)).containsExactly(5L, 12L);
    }

    private static List<Long> numbers(ChildProcess.Finished finished) {
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output()
                .lines()
                .filter(line -> line.matches("[0-9]+"))
                .map(Long::valueOf)
                .toList();
    }
}
