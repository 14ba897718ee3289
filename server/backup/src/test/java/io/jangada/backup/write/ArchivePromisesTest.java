package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.KeyHistory;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.StateMarkRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rare schedules that test the documented guarantees of the archive. */
final class ArchivePromisesTest extends WithRigs {
    @Test
    void allMembersGetOneStateIfALongerSegmentArrivesLate() throws IOException {
        ArchiveRig rig = rig();
        RigMember early = rig.add().start();
        RigMember late = rig.leader();
        late.kill();
        early.objects.blocks = "changes";
        rig.put("key", "one");
        ArchiveRig.await(() -> early.objects.blocked.get() > 0, () -> "the short segment");
        rig.put("key", "two");
        late.objects.blocks = "-r3-";
        late.start();
        ArchiveRig.await(() -> late.objects.blocked.get() > 0, () -> "the long segment");
        early.objects.blocks = "-r3-";
        ArchiveRig.await(() -> early.status().revision() == 2, () -> "the upload of the short segment");
        long first = rig.restore(rig.timeline(), RestoreGoal.LATEST);
        RestoreGoal printed =
                RestoreGoal.ofIndex(requireNonNull(rig.timeline().end()).index());

        late.objects.blocks = "\n";
        late.awaitArchived();

        assertThat(rig.restore(rig.timeline(), printed)).isEqualTo(first);
    }

    @Test
    void aChangeOfRolesInASnapshotCountsAsLag() throws IOException {
        ArchiveRig rig = rig();
        rig.leader().kill();
        ArchiveRig.awaitEndOfWriters();
        rig.commit(new AuthRequest.AddRole("role"));
        RigMember next = rig.add();
        next.installSnapshot();
        next.start().leads = true;
        next.awaitArchived();

        assertThat(rig.restore(rig.timelines().get(1), RestoreGoal.LATEST)).isEqualTo(rig.currentHash());
    }

    @Test
    void anIdleFollowerFromASnapshotLearnsThatTheArchiveIsComplete() throws IOException {
        ArchiveRig rig = rig();
        rig.leader();
        rig.commit(new StateMarkRequest(Bytes.EMPTY, 1));
        RigMember added = rig.add();
        added.installSnapshot();

        added.start().awaitArchived();

        rig.assertComplete(1);
    }

    @Test
    void theProblemEndsIfAFullBackupWasStoredWithoutAnAnswer() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.add();
        leader.objects.blocks = "/full/";
        leader.start().leads = true;
        ArchiveRig.await(() -> leader.objects.blocked.get() > 0, () -> "the upload");
        leader.objects.losesAnswers = true;
        leader.objects.blocks = "\n";
        ArchiveRig.await(() -> leader.objects.refusals.get() > 0, () -> "the lost answer");
        leader.objects.losesAnswers = false;
        rig.put("key", "value");
        leader.awaitArchived();
        rig.assertComplete(1);

        ArchiveRig.await(
                () -> leader.status().problem().isEmpty(), () -> leader.status().toString());
    }

    @Test
    void theOriginalStartsANewTimelineIfACopyWritesFirst() throws IOException {
        ArchiveRig original = rig();
        RigMember leader = original.leader();
        ArchiveRig copy = rig();
        RigMember copied = copy.leader();
        copy.put("key", "only in the copy");
        copied.awaitArchived();
        ArchiveRig.await(() -> original.timelines().size() == 2, () -> "a new timeline");
        leader.awaitArchived();

        assertThat(latestOf(copy, copy.timelines().get(0))).isEqualTo(copy.currentHash());
        ArchiveRig.await(() -> !original.timelines().get(1).spans().isEmpty(), () -> "its full backup");
        assertThat(latestOf(original, original.timelines().get(1))).isEqualTo(original.currentHash());
    }

    @Test
    void aCopyThatCannotCompareLeavesTheTimelineOfTheOriginal() throws IOException {
        ArchiveRig original = rig();
        RigMember leader = original.leader();
        original.put("key", "original");
        leader.awaitArchived();
        ArchiveTimeline timeline = original.timeline();
        ArchiveRig copy = rig();
        copy.put("key", "copy");
        copy.put("other", "copy");
        RigMember copied = copy.add();
        copied.installSnapshot();
        copied.start().leads = true;
        copied.awaitArchived();

        assertThat(latestOf(original, timeline)).isEqualTo(original.currentHash());
    }

    private static long latestOf(ArchiveRig rig, ArchiveTimeline timeline) throws IOException {
        try (BackupArchive archive = rig.open()) {
            return rig.restore(archive.named(timeline.name().toString()), RestoreGoal.LATEST);
        }
    }

    @Test
    void theArchiveContinuesAcrossTheStartOfAnEpoch() throws IOException {
        ArchiveRig rig = rig();
        RigMember leader = rig.leader();
        rig.put("key", "before");
        rig.commit(new RecoveryRequest.StartEpoch(5_000));
        rig.put("key", "after");
        leader.awaitArchived();

        rig.assertComplete(1);
        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofRevision(2))).isEqualTo(rig.hashAt(2));
        assertThatThrownBy(() -> rig.restore(rig.timeline(), RestoreGoal.ofRevision(3)))
                .hasMessageContaining("from 2 to 5000");
        List<Long> revisions = new ArrayList<>();
        try (BackupArchive archive = rig.open();
                ArchiveReplay replay = new ArchiveReplay(archive, rig.timeline(), rig.report)) {
            KeyHistory.run(
                    replay,
                    rig.timeline().spans().get(0),
                    new KeyHistory.Query(Bytes.of("key"), Bytes.EMPTY, Instant.EPOCH),
                    line -> revisions.add(line.event().kv().modRevision()));
        }
        assertThat(revisions).containsExactly(2L, 5_001L);
    }

    /** The log has lost its end, and the recovered cluster commits other commands at the same indexes. */
    @Test
    void bufferedChangesThatTheClusterHasLostAreNotArchived() throws IOException {
        ArchiveRig before = rig();
        RigMember old = before.leader();
        before.put("key", "lost");
        before.put("key", "lost too");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();

        ArchiveRig after = rig();
        after.identity = 2;
        RigMember recovered = after.add();
        Files.createDirectories(recovered.buffer);
        try (Stream<Path> files = Files.list(old.buffer)) {
            for (Path file : files.toList()) {
                Files.copy(file, recovered.buffer.resolve(file.getFileName()));
            }
        }
        recovered.start().leads = true;
        ArchiveRig.await(() -> recovered.status().newestFullMillis() > 0, () -> "a full backup");
        for (String key : List.of("a", "b", "c")) {
            after.put(key, "new");
        }
        recovered.awaitArchived();

        try (BackupArchive archive = after.open()) {
            assertThat(after.restore(archive.timelines().get(1), RestoreGoal.LATEST))
                    .isEqualTo(after.currentHash());
        }
    }
}
