package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restore of a database of etcd that has neither a hash nor a log. */
class EtcdCopyTest {
    private static final int HASH_BYTES = 32;

    private final TestTerminal terminal = new TestTerminal();

    @Test
    void aCopyNeedsTheFlagOfEtcdsTool(@TempDir Path folder) throws Exception {
        String backup = folder.resolve("backup").toString();
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            terminal.succeeds("put", "--endpoints=" + cluster.endpoint(0), "key", "value");
            terminal.succeeds("snapshot", "save", "--endpoints=" + cluster.endpoint(0), backup);
        }
        Path copy = folder.resolve("db");
        terminal.succeeds("snapshot", "convert", "--to=etcd", backup, copy.toString());
        byte[] hashed = Files.readAllBytes(copy);
        Files.write(copy, Arrays.copyOf(hashed, hashed.length - HASH_BYTES));
        Path data = folder.resolve("restored");

        assertThat(terminal.run("snapshot", "restore", copy.toString(), "--data-dir=" + data))
                .isEqualTo(5);
        assertThat(terminal.err.toString()).contains("may lack writes", "--skip-hash-check");
        assertThat(data).doesNotExist();
        terminal.succeeds("snapshot", "restore", copy.toString(), "--data-dir=" + data, "--skip-hash-check");
    }
}
