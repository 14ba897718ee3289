package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverCommandTest {
    private final TestTerminal terminal = new TestTerminal();
    private final Path data;
    private final String backup;

    RecoverCommandTest(@TempDir Path folder) throws Exception {
        data = folder.resolve("server-1");
        backup = folder.resolve("backup").toString();
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            terminal.succeeds("snapshot", "save", "--endpoints=" + cluster.endpoint(0), backup);
        }
    }

    /** Operators choose the survivor by this value, and a lagging member can know the highest term. */
    @Test
    void theLastTermIsThatOfTheLastEntry() throws Exception {
        ForcedMembership.Survivor survivor = ForcedMembership.describe(data.resolve("raft"));
        try (SegmentedLog log = SegmentedLog.open(data.resolve("raft"), survivor.owner(), LogOptions.DEFAULT)) {
            log.write(new WriteBatch(1, new HardState(99, NodeId.NONE), null, WriteBatch.KEEP_ALL, List.of()));
            log.sync();
        }

        terminal.succeeds("recover", "--data-dir=" + data, "--member=n1", "--dry-run");

        assertThat(terminal.out.toString()).containsPattern("last term +" + survivor.lastTerm() + "\\R");
    }

    @Test
    void aRaisedRevisionAlsoSkipsTheTermsOfTheLostMembers() throws Exception {
        long known = ForcedMembership.describe(data.resolve("raft")).nextTerm();

        terminal.succeeds(
                "recover", "--data-dir=" + data, "--member=n1", "--yes", "--bump-revision=1000", "--mark-compacted");

        assertThat(ForcedMembership.describe(data.resolve("raft")).nextTerm()).isGreaterThan(known + 1_000_000);
    }

    /** An earlier attempt can have used the same amount. */
    @Test
    void watchesAreAlsoCheckedAfterARaisedRevision(@TempDir Path restored) {
        String bump = "--bump-revision=1000";
        terminal.succeeds("recover", "--data-dir=" + data, "--member=n1", "--yes", bump, "--mark-compacted");
        terminal.succeeds("snapshot", "restore", backup, "--data-dir=" + restored, bump, "--mark-compacted");

        assertThat(data.resolve("RESTORED")).exists();
        assertThat(restored.resolve("RESTORED")).exists();
        assertThat(terminal.out.toString()).containsSubsequence("add its amount", "add its amount");
    }
}
