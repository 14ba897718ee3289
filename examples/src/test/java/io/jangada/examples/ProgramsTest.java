package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each example as three processes, one of which is killed and started again. */
@Tag("process")
final class ProgramsTest {
    private final Path folder;

    ProgramsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void bank() throws Exception {
        byte[] secret = SecureRandom.getSeed(32);
        Files.write(folder.resolve("bank.secret"), Base64.getEncoder().encode(secret));
        try (ExampleGroup group = new ExampleGroup(Bank.class, folder)) {
            for (int id = 1; id <= 3; id++) {
                assertThat(group.type(id, "ana 500")).isEqualTo(Integer.toString(500 * id));
            }
            group.kill(3);
            assertThat(group.type(1, "bo 7")).isEqualTo("7");
            group.restart(3);
            assertThat(group.type(3, "ana 1")).isEqualTo("1501");
        }
    }

    @Test
    void counter() throws Exception {
        try (ExampleGroup group = new ExampleGroup(Counter.class, folder)) {
            assertThat(group.type(1, "5")).isEqualTo("5");
            assertThat(group.type(2, "7")).isEqualTo("12");
            group.kill(3);
            group.restart(3);
            assertThat(group.type(3, "-2")).isEqualTo("10");
        }
    }

    @Test
    void sessionCounterAddsEachNumberOnceWhenALeaderFails() throws Exception {
        try (ExampleGroup group = new ExampleGroup(SessionCounter.class, folder)) {
            // The bootstrap needs all nodes.
            for (int id = 1; id <= 3; id++) {
                assertThat(group.type(id, "0")).isEqualTo("0");
            }
            int sum = 0;
            // One of the nodes is the leader, so a leader is killed at least once.
            for (int killed = 1; killed <= 3; killed++) {
                group.kill(killed);
                for (int id = 1; id <= 3; id++) {
                    if (id != killed) {
                        sum++;
                        assertThat(group.type(id, "1")).isEqualTo(Integer.toString(sum));
                    }
                }
                group.restart(killed);
            }
            assertThat(group.type(3, "0")).isEqualTo("6");
        }
    }

    @Test
    void replicatedMap() throws Exception {
        try (ExampleGroup group = new ExampleGroup(ReplicatedMap.class, folder)) {
            assertThat(group.type(1, "color=red")).isEmpty();
            assertThat(group.type(2, "color=blue")).isEqualTo("red");
            assertThat(group.type(3, "color")).isEqualTo("blue");
            group.kill(1);
            group.restart(1);
            assertThat(group.type(1, "color")).isEqualTo("blue");
            assertThat(group.type(1, "size=" + "x".repeat(3 << 20))).contains("CommandTooLargeException");
            assertThat(group.type(1, "size")).isEqualTo("null");
        }
    }

    @Test
    void replicatedFiles() throws Exception {
        try (ExampleGroup group = new ExampleGroup(ReplicatedFiles.class, folder)) {
            assertThat(group.type(1, "notes.txt=first")).isEqualTo("written");
            assertThat(group.type(2, "notes.txt=second")).isEqualTo("written");
            assertThat(group.type(2, "../notes.txt=third")).isEqualTo("not a command");
            assertThat(group.type(3, "notes.txt")).isEqualTo("second");
            group.kill(2);
            group.restart(2);
            assertThat(group.type(2, "notes.txt")).isEqualTo("second");
            assertThat(group.type(2, "other.txt")).isEmpty();
        }
    }
}
