package io.jangada.server.data;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.internal.FileErrors;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestorePlan;
import io.jangada.backup.write.ArchiveMemory;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.StateSummary;
import io.jangada.kv.engine.EngineException;
import io.jangada.server.config.ServerConfig;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of a cluster at a moment in its archive. Not thread-safe. */
public final class ArchivedState implements RestoreSource {
    private final BackupArchive archive;
    private final RestorePlan plan;
    private final ReplayReport report;
    private @Nullable ArchivePoint reached;

    public ArchivedState(BackupArchive archive, RestorePlan plan, ReplayReport report) {
        this.archive = archive;
        this.plan = plan;
        this.report = report;
    }

    @Override
    public BackupInfo restore(Path scratch, BackupInfo.Target target) throws IOException {
        try (ArchiveReplay replay = new ArchiveReplay(archive, plan.timeline(), scratch, report)) {
            replay.runTo(plan.goal());
            reached = replay.position();
            long keys = replay.store().keyCount();
            try (BackupState state = replay.state()) {
                // The identity of the new cluster depends on this header, so members with different states cannot form
                // one.
                TimelineName name = plan.timeline().name();
                BackupHeader header = new BackupHeader(
                        new ClusterId(name.cluster()),
                        NodeId.NONE,
                        replay.position().index(),
                        ArchiveReplay.TERM,
                        replay.position().revision(),
                        name.createdMillis() ^ RecordedHashes.ofState(state));
                MemoryNeed.Sum memory = new MemoryNeed.Sum();
                report.progress("Writing the data folder", 0, 2);
                state.forEachRecord(memory::add);
                report.progress("Writing the data folder", 1, 2);
                target.take(header, state::writeTo);
                StateSummary summary = new StateSummary(
                        header.index(),
                        header.term(),
                        state.revision(),
                        state.compactRevision(),
                        keys,
                        replay.store().restoreState().members());
                return new BackupInfo(header, summary, 0, 0, 0, BackupInfo.Format.JANGADA, List.of(), memory.result());
            }
        } catch (EngineException e) {
            throw new IOException(FileErrors.explained(String.valueOf(e.getMessage()), e), e);
        }
    }

    @Override
    public void recordOrigin(Path folder) throws IOException {
        ArchiveMemory.writeParent(
                RealDisk.open(folder.resolve(ServerConfig.ARCHIVE_BUFFER)),
                plan.timeline().linkTo(reached()));
    }

    /** Returns the moment that {@link #restore} has reached. */
    public ArchivePoint reached() {
        return requireNonNull(reached);
    }
}
