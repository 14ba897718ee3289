package io.jangada.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(120)
@Tag("process")
class OwnerProcessTest {
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    /** The loop ends with the temporary folder. */
    private static final String WORK = "echo $$ > pid; : > started; while [ -f job ]; do sleep 0.05; done";

    private static final String CLEANS_UP = "trap 'sleep 0.2; : > cleaned; exit' TERM; " + WORK;
    private static final String IGNORES_TERM = "trap '' TERM; " + WORK;

    private final Path folder;
    private volatile Supplier<TimeLeft> lease = () -> new TimeLeft(HOUR_NANOS, HOUR_NANOS);
    private final OwnerProcess process = new OwnerProcess(() -> lease.get());

    OwnerProcessTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ProcessBuilder command(String... words) {
        return new ProcessBuilder(words).directory(folder.toFile()).redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** Runs a script, which runs the file {@code job}, and waits until the job has started. */
    private FutureTask<OptionalInt> start(String script, String job) throws Exception {
        Files.writeString(folder.resolve("job"), job);
        FutureTask<OptionalInt> run = new FutureTask<>(() -> process.run(command("sh", "-c", script)));
        new Thread(run).start();
        awaitStart();
        return run;
    }

    private void awaitStart() throws InterruptedException {
        while (!Files.exists(folder.resolve("started"))) {
            Thread.sleep(10);
        }
    }

    private boolean jobRuns() throws IOException {
        String pid = Files.readString(folder.resolve("pid")).strip();
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            // The process has ended during the read.
            return Files.exists(Path.of("/proc", pid));
        }
    }

    @Test
    void theCommandKeepsItsInputArgumentsAndExitCode() throws Exception {
        Path input = Files.writeString(folder.resolve("input"), "7\n");
        ProcessBuilder command = command("sh", "-c", "read code; [ \"$0\" = '$a *' ] && exit $code", "$a *");
        assertThat(process.run(command.redirectInput(input.toFile()))).hasValue(7);
        assertThat(process.run(command("./missing"))).hasValue(127);
    }

    @Test
    void aStopWaitsForAChildInAnotherProcessGroup() throws Exception {
        FutureTask<OptionalInt> run = start("bash -c 'set -m; sh job & wait'; : > continued", CLEANS_UP);
        process.stop();
        assertThat(folder.resolve("cleaned")).exists();
        assertThat(run.get()).hasValue(143);
        assertThat(folder.resolve("continued")).doesNotExist();
    }

    @Test
    void aChildThatOutlivesTheCommandEndsBeforeTheRelease() throws Exception {
        String script = "sh job & until [ -f started ]; do sleep 0.01; done; exit 5";
        assertThat(start(script, CLEANS_UP).get()).hasValue(5);
        assertThat(folder.resolve("cleaned")).exists();
    }

    @Test
    void aLostLockLetsTheCommandCleanUp() throws Exception {
        FutureTask<OptionalInt> run = start("sh job; :", CLEANS_UP);
        lease = () -> new TimeLeft(0, HOUR_NANOS);
        assertThat(run.get()).isEmpty();
        assertThat(folder.resolve("cleaned")).exists();
    }

    @Test
    void aChildThatIgnoresTheSignalIsKilled() throws Exception {
        FutureTask<OptionalInt> run = start("sh job; :", IGNORES_TERM);
        long killNanos = System.nanoTime() + 200_000_000;
        lease = () -> new TimeLeft(0, killNanos - System.nanoTime());
        assertThat(run.get()).isEmpty();
        assertThat(jobRuns()).isFalse();
    }

    @Test
    void theGuardKillsTheCommandWhileThisProcessStandsStill() throws Exception {
        FutureTask<OptionalInt> run = start("sh job; :", IGNORES_TERM);
        CompletableFuture<TimeLeft> resumed = new CompletableFuture<>();
        lease = () -> {
            lease = resumed::join;
            return new TimeLeft(100_000_000, 200_000_000);
        };
        while (jobRuns()) {
            Thread.sleep(10);
        }
        resumed.complete(new TimeLeft(HOUR_NANOS, HOUR_NANOS));
        assertThat(run.get()).isEmpty();
    }

    @Test
    void theCommandEndsWithItsGuard() throws Exception {
        Files.writeString(folder.resolve("job"), IGNORES_TERM);
        ProcessGuard guard = new ProcessGuard();
        Process script = command()
                .command(guard.guarded(List.of("sh", "-c", "sh job; :")))
                .start();
        guard.watch(script.pid(), HOUR_NANOS);
        awaitStart();
        guard.process().toHandle().destroyForcibly();
        guard.process().waitFor();
        assertThat(guard.finish()).isFalse();
        assertThat(jobRuns()).isFalse();
    }

    @Test
    void theCommandDoesNotStartWithoutItsLockOrGuard() throws Exception {
        lease = () -> TimeLeft.NONE;
        assertThat(process.run(command("touch", "started"))).isEmpty();
        ProcessGuard guard = new ProcessGuard();
        Process waiting =
                command().command(guard.guarded(List.of("touch", "started"))).start();
        assertThat(guard.finish()).isFalse();
        assertThat(waiting.waitFor()).isNotZero();
        assertThat(folder.resolve("started")).doesNotExist();
    }
}
