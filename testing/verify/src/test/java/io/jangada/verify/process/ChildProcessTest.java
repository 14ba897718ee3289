package io.jangada.verify.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class ChildProcessTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Python writes each word of a line separately if its output is not buffered. */
    @Test
    void aLineCountsOnlyWhenItIsComplete(@TempDir Path folder) {
        List<String> command = List.of("sh", "-c", "printf 'answer 4\\nanswer '; read rest; printf %s $rest");
        try (InteractiveProcess process = InteractiveProcess.start(command, folder, "log")) {
            assertThat(process.awaitLine(0, "answer .*", LIMIT)).isEqualTo("answer 4");
            assertThat(process.lines("answer .*")).containsExactly("answer 4");
            process.say("5");
            assertThat(process.awaitLine(1, "answer .*", LIMIT)).isEqualTo("answer 5");
        }
    }
}
