package io.jangada.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs({OS.LINUX, OS.MAC})
@Timeout(120)
class OwnerProcessTest {
    @Test
    void aStoppedScriptEndsOnlyWithItsPrograms(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("job"), """
                trap 'sleep 0.3; : > stopped; exit' TERM
                : > started
                while [ -f job ]; do sleep 0.1; done
                """);
        OwnerProcess script = start(folder, "");

        new Thread(script::stop).start();
        script.onExit().get();

        assertThat(script.exitCode()).isNotZero();
        assertThat(folder.resolve("stopped")).exists();
        assertThat(folder.resolve("continued")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScriptThatHandlesTheSignalFinishesItsStepUnlessTheLockIsLost(boolean lost, @TempDir Path folder)
            throws Exception {
        Files.writeString(folder.resolve("job"), """
                : > started
                while [ ! -f proceed ] && [ -f job ]; do sleep 0.1; done
                : > finished
                """);
        OwnerProcess script = start(folder, "trap exit TERM;");

        Thread signal = new Thread(script::stop);
        signal.start();
        while (signal.isAlive() && signal.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(10);
        }
        if (lost) {
            script.abort();
        }
        Files.createFile(folder.resolve("proceed"));
        signal.join();

        assertThat(Files.exists(folder.resolve("finished"))).isEqualTo(!lost);
        assertThat(folder.resolve("continued")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProgramThatOutlivesItsScriptCleansUpUnlessTheLockIsLost(boolean lost, @TempDir Path folder) throws Exception {
        OwnerProcess script = startJob(folder);

        CountDownLatch orphaned = new CountDownLatch(1);
        Thread signal = new Thread(() -> {
            // The monitor keeps the descendants known, however late the signal is.
            synchronized (script) {
                endScript(folder);
                orphaned.countDown();
                script.stop();
            }
        });
        signal.start();
        orphaned.await();
        while (signal.isAlive() && signal.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(10);
        }
        assertThat(script.onExit()).isNotDone();
        if (lost) {
            script.abort();
        }
        Files.createFile(folder.resolve("proceed"));
        script.onExit().get();

        assertThat(Files.exists(folder.resolve("finished"))).isEqualTo(!lost);
    }

    @Test
    void withoutASignalAScriptCanLeaveADaemon(@TempDir Path folder) throws Exception {
        OwnerProcess script = startJob(folder);
        endScript(folder);

        script.onExit().get();
        script.stop(); // The shutdown hook also runs after a normal exit.

        Files.createFile(folder.resolve("proceed"));
        while (!Files.exists(folder.resolve("finished"))) {
            Thread.sleep(10);
        }
    }

    private static void endScript(Path folder) {
        assertThat(folder.resolve("started").toFile().delete()).isTrue();
        while (!Files.exists(folder.resolve("orphaned"))) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    private static OwnerProcess startJob(Path folder) throws Exception {
        Files.writeString(folder.resolve("job"), """
                : > started
                while [ -f started ]; do sleep 0.1; done
                kill $PPID
                while kill -0 $PPID; do sleep 0.01; done
                : > orphaned
                while [ ! -f proceed ] && [ -f job ]; do sleep 0.1; done
                : > finished
                """);
        OwnerProcess script = start(folder, "");
        while (script.recent.isEmpty()) {
            Thread.sleep(10);
        }
        return script;
    }

    private static OwnerProcess start(Path folder, String trap) throws InterruptedException {
        OwnerProcess script = OwnerProcess.start(
                List.of("sh", "-c", trap + "cd \"$FOLDER\"; sh job > output 2>&1; : > continued"),
                Map.of("FOLDER", folder.toString()),
                new Ownership(List.of(), 1, notice -> {}));
        while (!Files.exists(folder.resolve("started"))) {
            Thread.sleep(10);
        }
        return script;
    }
}
