package io.jangada.backup.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchiveObject.Kind;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ArchiveUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The choice of a timeline and a moment, which depends only on the names of the objects. */
final class BackupArchiveTest {
    private static final long CLUSTER = 7;

    @TempDir
    Path folder = Path.of("");

    private static ArchivePoint point(long revision, long second) {
        return new ArchivePoint(revision, second * 1000, revision, revision);
    }

    private static RestoreGoal second(long second) {
        return RestoreGoal.ofTime(Instant.ofEpochSecond(second));
    }

    private void create(String name) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.createFile(folder.resolve(name));
    }

    private void create(String timeline, Kind kind, ArchivePoint from, ArchivePoint to) throws IOException {
        create(new ArchiveObject(timeline, kind, from, to, 1, 0).path());
    }

    private String timelineOf040(long cluster, ArchivePoint from, ArchivePoint to) throws IOException {
        String name = new TimelineName(from.timeMillis(), cluster, 1).toString();
        create(name, Kind.CHANGES, from, from);
        create(name, Kind.FULL, from, from);
        create(name, Kind.CHANGES, from, to);
        return name;
    }

    private String timeline(long cluster, ArchivePoint from, ArchivePoint to) throws IOException {
        String name = timelineOf040(cluster, from, to);
        create(ParentLink.folder(name) + ParentLink.MARKER);
        return name;
    }

    private RestorePlan plan(RestoreGoal goal, long running) throws IOException {
        try (BackupArchive archive = BackupArchive.open(ArchiveUrl.parse("file:" + folder), ArchiveKeys.NONE)) {
            return RestorePlan.of(archive, archive.timelineOf(goal, running), goal);
        }
    }

    @Test
    void aTimeInTheGapAfterATimelineOf040IsRefused() throws IOException {
        timelineOf040(CLUSTER, point(1, 100), point(10, 200));
        timeline(CLUSTER, point(50, 400), point(60, 500));

        assertThatThrownBy(() -> plan(second(300), 0)).hasMessageContaining("can lack later changes");
    }

    @Test
    void aTimeBetweenTheFullBackupsOfAnIdleClusterOf040IsRestored() throws IOException {
        String name = timelineOf040(CLUSTER, point(1, 100), point(10, 200));
        create(name, Kind.FULL, point(10, 400), point(10, 400));

        assertThat(plan(second(300), 0).goal()).isEqualTo(RestoreGoal.LATEST);
        assertThat(plan(second(150), 0).goal()).isEqualTo(second(150));
    }

    @Test
    void aRestoredClusterIsAForkIfItsIdleParentOutlivesTheRestore() throws IOException {
        String parent = timeline(CLUSTER, point(1, 100), point(10, 200));
        String restored = timeline(CLUSTER + 1, point(11, 300), point(20, 400));
        create(ParentLink.folder(restored) + new ParentLink(parent, point(10, 200)).name());
        assertThat(plan(RestoreGoal.LATEST, 0).timeline().name()).hasToString(restored);

        create(parent, Kind.IDLE, point(10, 200), point(10, 350));

        assertThatThrownBy(() -> plan(RestoreGoal.LATEST, 0)).hasMessageContaining("several histories");
    }

    /** Returns each non-empty subset of four objects as a bit mask. */
    static IntStream subsets() {
        return IntStream.range(1, 1 << 4);
    }

    @ParameterizedTest
    @MethodSource("subsets")
    void aForkIsReportedIfAnyObjectOfAReleaseAfter040Remains(int remaining) throws IOException {
        String older = timelineOf040(CLUSTER, point(1, 100), point(10, 200));
        String newer = timelineOf040(CLUSTER, point(50, 400), point(60, 500));
        assertThat(plan(RestoreGoal.LATEST, 0).timeline().name()).hasToString(newer);

        List<String> objects = List.of(
                ParentLink.folder(older) + ParentLink.MARKER,
                ParentLink.folder(newer) + ParentLink.MARKER,
                ParentLink.folder(newer) + new ParentLink(older, point(1, 100)).name(),
                new ArchiveObject(older, Kind.IDLE, point(10, 200), point(10, 300), 1, 0).path());
        for (int i = 0; i < objects.size(); i++) {
            if ((remaining & (1 << i)) != 0) {
                create(objects.get(i));
            }
        }

        assertThatThrownBy(() -> plan(RestoreGoal.LATEST, 0)).hasMessageContaining("several histories");
    }

    @Test
    void aRevisionThatTheRunningClusterHasNotArchivedIsNotTakenFromAnotherHistory() throws IOException {
        timeline(CLUSTER, point(1, 100), point(50, 200));
        timeline(CLUSTER, point(10, 400), point(20, 500));

        assertThatThrownBy(() -> plan(RestoreGoal.ofRevision(30), CLUSTER)).hasMessageContaining("--timeline");
    }
}
