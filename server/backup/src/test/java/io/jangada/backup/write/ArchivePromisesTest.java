package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.read.RestorePlan;
import io.jangada.backup.read.SharedPlan;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.model.AuthRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
        long first = restoreMember(rig, "n1");

        late.objects.blocks = "\n";
        late.awaitArchived();

        assertThat(restoreMember(rig, "n2")).isEqualTo(first);
    }

    private static long restoreMember(ArchiveRig rig, String member) throws IOException {
        try (BackupArchive archive = rig.open()) {
            SharedPlan shared = new SharedPlan(archive, "restore", member);
            RestorePlan plan = shared.agree(() -> RestorePlan.of(archive, rig.timeline(), RestoreGoal.LATEST))
                    .plan();
            long hash = rig.restore(plan.timeline(), plan.goal());
            shared.finish();
            return hash;
        }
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

        assertThat(rig.restore(rig.timeline(), RestoreGoal.LATEST)).isEqualTo(rig.currentHash());
    }

    @Test
    void aLeaderWithAllChangesAfterTheEndLeavesNoGap() throws IOException {
        ArchiveRig rig = rig();
        RigMember old = rig.leader();
        rig.put("key", "archived");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        RigMember next = rig.add();
        next.installSnapshot();
        next.start();
        rig.put("key", "buffered");
        rig.put("key", "buffered too");
        next.leads = true;
        next.awaitArchived();

        assertThat(rig.restore(rig.timeline(), RestoreGoal.ofRevision(3))).isEqualTo(rig.hashAt(3));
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

        ArchiveRig.await(() -> leader.status().problem().isEmpty(), () -> leader.status().toString());
    }

    @Test
    void aCopyThatWritesFirstLeavesTheTimelineOfTheOriginal() throws IOException {
        ArchiveRig original = rig();
        original.leader();
        ArchiveTimeline timeline = original.timeline();
        ArchiveRig copy = rig();
        RigMember copied = copy.leader();
        copy.put("key", "only in the copy");
        copied.awaitArchived();

        assertThat(latestOf(original, timeline)).isEqualTo(original.currentHash());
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

    /** The command may ask for the timeline, but must not choose that of the other cluster. */
    @Test
    void theLatestMomentOfAnIdleClusterIsNotThatOfALaterTrial() throws IOException {
        ArchiveRig production = rig();
        RigMember leader = production.leader();
        production.put("key", "current");
        leader.awaitArchived();
        Instant idle = Instant.now();
        ArchiveRig.await(() -> System.currentTimeMillis() > idle.toEpochMilli(), () -> "the clock");
        ArchiveRig trial = rig();
        trial.identity = 2;
        trial.leader().kill();

        try (BackupArchive archive = production.open()) {
            ArchiveTimeline chosen;
            try {
                chosen = archive.timelineOf(RestoreGoal.LATEST, 0);
            } catch (ArchiveException e) {
                assertThat(e).hasMessageContaining("--timeline");
                return;
            }
            assertThat(production.restore(chosen, RestoreGoal.LATEST)).isEqualTo(production.currentHash());
        }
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
