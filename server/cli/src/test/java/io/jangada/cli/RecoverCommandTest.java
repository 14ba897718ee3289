package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.server.config.Setting;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverCommandTest {
    private final TestTerminal terminal = new TestTerminal();
    private final Path folder;
    private final Path data;

    RecoverCommandTest(@TempDir Path folder) {
        this.folder = folder;
        data = folder.resolve("server-1");
    }

    /** Operators choose the survivor by this value, and a lagging member can know the highest term. */
    @Test
    void theLastTermIsThatOfTheLastEntry() throws Exception {
        new TestCluster(folder, 1).close();
        ForcedMembership.Survivor survivor = ForcedMembership.describe(data.resolve("raft"));
        try (SegmentedLog log = SegmentedLog.open(data.resolve("raft"), survivor.owner(), LogOptions.DEFAULT)) {
            log.write(new WriteBatch(1, new HardState(99, NodeId.NONE), null, WriteBatch.KEEP_ALL, List.of()));
            log.sync();
        }

        terminal.succeeds("recover", "--data-dir=" + data, "--member=n1", "--dry-run");

        assertThat(terminal.out.toString()).containsPattern("last term +" + survivor.lastTerm() + "\\R");
    }

    @Test
    void aRecoveredClusterRaisesItsRevisionAndContinuesItsArchive() throws Exception {
        String url = "file:" + folder.resolve("archive");
        Map<Setting, String> settings = Map.of(Setting.BACKUP_URL, url, Setting.BACKUP_INTERVAL, "200ms");
        try (TestCluster cluster = new TestCluster(folder, 1, null, settings)) {
            String endpoint = "--endpoints=" + cluster.endpoint(0);
            terminal.succeeds("backup", "now", endpoint);
            terminal.succeeds("put", endpoint, "key", "before");
            terminal.succeeds("lease", "grant", endpoint, "300");
        }
        // Release 0.7.0 can have left these files.
        Files.createFile(data.resolve("RAISING"));
        Files.createFile(data.resolve("RESTORED"));
        terminal.succeeds(
                "recover", "--data-dir=" + data, "--member=n1", "--yes", "--bump-revision=1000", "--mark-compacted");

        try (TestCluster cluster = new TestCluster(folder, 1, null, settings)) {
            String endpoint = "--endpoints=" + cluster.endpoint(0);
            terminal.succeeds("put", endpoint, "key", "after");
            assertThat(terminal.run("status", endpoint)).isOne();
            assertThat(terminal.out.toString()).contains("no leases are granted", "jangada lease end-wait");
            terminal.succeeds("lease", "end-wait", endpoint);
            terminal.succeeds("lease", "grant", endpoint, "10");
            terminal.succeeds("backup", "now", endpoint);
        }
        terminal.succeeds("backup", "verify", url, "--all");
        terminal.succeeds("backup", "list", url);
        assertThat(terminal.out.toString()).containsPattern(" to \\d{13,14} ").doesNotContain("GAP");
    }
}
