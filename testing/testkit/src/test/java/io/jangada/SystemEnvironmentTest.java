package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.GroupId;
import io.jangada.node.WorkerPool;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Observes the folder syncs of a host with {@code strace}, because simulated disks have no parent folders. */
@Timeout(120)
@Tag("process")
class SystemEnvironmentTest {
    private static final String STRACE = "/usr/bin/strace";

    private final Path folder;

    SystemEnvironmentTest(@TempDir Path folder) throws IOException {
        this.folder = folder.toRealPath();
        Files.createDirectories(folder.resolve("data/host"));
        Files.createDirectories(folder.resolve("data/groups"));
    }

    @Test
    void aStartSyncsTheFoldersThatAKilledProcessMayHaveChanged() throws Exception {
        assertThat(callsOf("start")).contains("fsync data", "fsync data/groups");
    }

    @Test
    void theParentOfAGroupIsSyncedWithItsFirstSyncAndAfterItsDeletion() throws Exception {
        assertThat(callsOf("use groups"))
                .containsExactly(
                        "mkdir data/groups/1",
                        "mkdir data/groups/2",
                        "fsync data/groups",
                        "fsync data/groups/2",
                        "fsync data/groups/2",
                        "rmdir data/groups/2",
                        "fsync data/groups");
    }

    /** Runs one action in another process, and returns its calls that create, delete or sync a folder. */
    private List<String> callsOf(String action) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of(STRACE)), "strace is not installed");
        Path trace = folder.resolve("trace");
        List<String> command = new ArrayList<>(List.of(STRACE, "-fqy", "-e", "trace=/fsync|mkdir|rmdir|unlinkat"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Child.class.getName()));
        command.addAll(List.of(folder.resolve("data").toString(), action));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(trace.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(trace)).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        // Arm has only mkdirat and unlinkat.
        return Pattern.compile("(fsync|mkdir|rmdir).*" + Pattern.quote(folder + "/") + "([\\w/]+)")
                .matcher(Files.readString(trace).replace("unlinkat(", "rmdir("))
                .results()
                .map(call -> call.group(1) + " " + call.group(2))
                .toList();
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws IOException {
            WorkerPool pool = WorkerPool.start("traced", new WorkerPool.Sizes(1, 1, 1));
            try (SystemEnvironment environment = new SystemEnvironment(Path.of(arguments[0]), new HashMap<>(), pool)) {
                if (arguments[1].equals("start")) {
                    environment.openCatalog();
                } else {
                    environment.open(new GroupId(1));
                    Disk used = environment.open(new GroupId(2));
                    used.sync();
                    used.sync();
                    environment.delete(new GroupId(2));
                }
            }
        }
    }
}
