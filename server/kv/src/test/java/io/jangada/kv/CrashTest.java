package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a process that is killed while it applies commands leaves exactly the state at its applied index. */
@Tag("process")
class CrashTest {
    private static final int ROUNDS = Boolean.getBoolean("jangada.long") ? 8 : 2;
    private static final int MOST_ROUNDS = 50;

    @Test
    void theStateIsAlwaysThatOfTheAppliedIndex(@TempDir Path folder) throws IOException, InterruptedException {
        Random random = new Random(11);
        int losses = 0;
        try (KeyValueStore twin = KeyValueStore.inMemory()) {
            // A kill at the end of a flush loses nothing, and the machine decides when the kill arrives.
            for (int round = 0; round < ROUNDS || (losses == 0 && round < MOST_ROUNDS); round++) {
                long commands = CrashChild.COMMANDS_PER_FLUSH + 1L + random.nextInt(2_500);
                long seen = runAndKill(folder, twin.lastApplied() + commands);
                try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
                    long recovered = store.lastApplied();
                    assertThat(recovered).isGreaterThan(twin.lastApplied());
                    losses += recovered < seen ? 1 : 0;
                    for (long index = twin.lastApplied() + 1; index <= recovered; index++) {
                        twin.apply(index, 1, CrashChild.command(index));
                        twin.batchApplied(index);
                    }
                    assertThat(store.revision()).isEqualTo(twin.revision());
                    assertThat(store.compactRevision()).isEqualTo(twin.compactRevision());
                    assertThat(store.stateHash())
                            .as("round %d, index %d", round, recovered)
                            .isEqualTo(twin.stateHash());
                }
            }
        }
        assertThat(losses).as("rounds that lost what was not flushed").isPositive();
    }

    /** Kills the process when it has applied this index, and returns the last index that it reported. */
    private static long runAndKill(Path folder, long until) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CrashChild.class.getName(),
                        folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long last = 0;
        try (BufferedReader told =
                new BufferedReader(new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8))) {
            while (last < until) {
                String line = told.readLine();
                assertThat(line).as("output of a child that is still running").isNotNull();
                last = Long.parseLong(String.valueOf(line));
            }
            // The process can be far ahead of this thread. Its handle kills it, but leaves its output open.
            child.toHandle().destroyForcibly();
            last = told.lines().mapToLong(Long::parseLong).reduce(last, Math::max);
        } finally {
            child.destroyForcibly();
            assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
        }
        return last;
    }
}
