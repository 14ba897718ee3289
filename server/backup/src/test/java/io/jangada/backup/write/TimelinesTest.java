package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.model.AuthRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clusters with the same id under one URL. */
final class TimelinesTest extends WithRigs {
    @Test
    void aClusterThatIsFoundedAgainHasItsOwnTimeline() throws IOException {
        ArchiveRig first = rig();
        RigMember old = first.leader();
        first.put("key", "first");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        Instant between = requireNonNull(first.timeline().end()).time();
        ArchiveRig.await(() -> System.currentTimeMillis() > between.toEpochMilli(), () -> "the clock");
        ArchiveRig second = rig();
        second.identity = 2;
        RigMember leader = second.leader();
        second.put("key", "second");
        leader.awaitArchived();

        try (BackupArchive archive = first.open()) {
            RestoreGoal earlier = RestoreGoal.ofTime(between);
            assertThat(first.restore(archive.timelineOf(earlier, 0), earlier)).isEqualTo(first.currentHash());
            assertThat(first.restore(archive.newest(), RestoreGoal.LATEST)).isEqualTo(second.currentHash());
            // The newer cluster can be a trial, or empty by mistake.
            assertThatThrownBy(() -> archive.timelineOf(RestoreGoal.LATEST, 0)).hasMessageContaining("--timeline");
            assertThatThrownBy(() -> archive.timelineOf(RestoreGoal.ofRevision(2), 0))
                    .hasMessageContaining("use --timeline with one of: "
                            + archive.timelines().get(0).name());
        }
    }

    /** The copy has the same id, identity, indexes and revisions, and differs only in one value. */
    @Test
    void aCopyOfTheDataFoldersLeavesTheTimelineOfTheOriginal() throws IOException {
        ArchiveRig original = rig();
        ArchiveRig copy = rig();
        RigMember copied = copy.add().startInOutage();
        RigMember leader = original.leader();
        for (ArchiveRig rig : List.of(original, copy)) {
            rig.put("key", rig.equals(copy) ? "2" : "1");
            rig.put("other", "the same");
        }
        leader.awaitArchived();
        copied.leads = true;
        copied.objects.away = false;
        ArchiveRig.await(() -> copy.timelines().size() == 2, () -> "a new timeline");
        copied.awaitArchived();

        leader.kill();
        leader.start().leads = true;
        for (ArchiveRig rig : List.of(original, copy)) {
            rig.put("last", "the same");
            rig.members.get(0).awaitArchived();
        }
        assertTimelines(original, copy);
    }

    @Test
    void aClusterThatHasGoneBackInTimeStartsANewTimeline() throws IOException {
        ArchiveRig before = rig();
        RigMember old = before.leader();
        before.put("key", "lost");
        before.put("key", "lost too");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();

        ArchiveRig after = rig();
        RigMember follower = after.add().start();
        after.leader().kill();
        for (int i = 0; i < 3; i++) {
            after.put("key", "new");
        }
        follower.awaitArchived();

        assertTimelines(before, after);
    }

    @Test
    void aForkInsideATimelineNeedsTheChoiceOfABranch() throws IOException {
        ArchiveRig original = rig();
        RigMember old = original.leader();
        original.put("key", "lost");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        Path upload = original.archive.resolve(
                original.timeline().spans().get(0).segments().get(0).path());
        Path unlisted = Files.move(upload, folder.resolve("unlisted"));

        ArchiveRig image = rig();
        RigMember leader = image.leader();
        image.put("key", "new");
        image.put("key", "newer");
        leader.awaitArchived();
        Files.move(unlisted, upload);

        assertThat(image.verify(image.timeline()).problems()).isEmpty();
        assertThat(image.warnings).singleElement().asString().contains("has forked");
        assertThat(statesOfTheBranches(image)).containsExactlyInAnyOrder(original.currentHash(), image.currentHash());
        try (BackupArchive archive = image.open()) {
            assertThatThrownBy(() -> archive.timelineOf(RestoreGoal.LATEST, 0)).hasMessageContaining("has forked");
            assertThat(archive.timelineOf(RestoreGoal.ofRevision(1), 0)).isEqualTo(archive.newest());
            assertThatThrownBy(() -> archive.named("@1")).hasMessageContaining("names no branch");
        }
    }

    /** Follows the advice of a refused restore. */
    private static List<Long> statesOfTheBranches(ArchiveRig rig) throws IOException {
        Throwable refusal = catchThrowable(() -> rig.restore(rig.timeline(), RestoreGoal.LATEST));
        assertThat(refusal).hasMessageContaining("has forked");
        List<Long> states = new ArrayList<>();
        try (BackupArchive archive = rig.open()) {
            for (String word : String.valueOf(refusal.getMessage()).split(" ")) {
                if (word.contains("@")) {
                    assertThat(archive.named(word).choice()).isEqualTo(word);
                    states.add(rig.restore(archive.named(word), RestoreGoal.LATEST));
                }
            }
        }
        return states;
    }

    @Test
    void aRecordedEndThatAnOldImageHasReplacedIsAFork() throws IOException {
        ArchiveRig original = rig();
        RigMember old = original.leader();
        original.put("key", "lost");
        old.awaitArchived();
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        ArchiveObject end = original.timeline().spans().get(0).segments().get(0);
        Path ends = original.archive.resolve(ParentLink.endsFolder(new TimelineName(0, 1, 1).toString()));
        Files.createFile(Files.createDirectories(ends).resolve(new ParentLink(end.timeline(), end.to()).name()));
        original.restore(original.timeline(), RestoreGoal.LATEST);
        assertThat(original.warnings).isEmpty();

        Files.delete(original.archive.resolve(end.path()));
        ArchiveRig image = rig();
        RigMember leader = image.leader();
        image.put("key", "new");
        leader.awaitArchived();

        assertThat(statesOfTheBranches(image)).containsExactly(image.currentHash());
        assertThat(image.warnings).first().asString().contains("has lost the segment that ends at " + end.to());
    }

    /** The branches differ only in a role, so the image accepts the original's start of the next timeline. */
    @Test
    void aRestoreThatCanMixTwoBranchesNeedsTheNameOfItsTimeline() throws IOException {
        ArchiveRig original = rig();
        original.identity = 0;
        RigMember old = original.leader();
        original.commit(new AuthRequest.AddRole("lost"));
        ArchiveRig.await(() -> requireNonNull(original.timeline().end()).index() == 2, () -> "the role");
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        Path upload = original.archive.resolve(
                original.timeline().spans().get(0).segments().get(0).path());
        original.identity = 1;
        old.start().leads = true;
        ArchiveRig.await(
                () -> original.timelines().stream()
                                .filter(ArchiveTimeline::isComplete)
                                .count()
                        == 2,
                () -> "the next timeline");
        old.kill();
        ArchiveRig.awaitEndOfWriters();
        Path unlisted = Files.move(upload, folder.resolve("unlisted"));

        ArchiveRig image = rig();
        image.identity = 0;
        RigMember leader = image.leader();
        image.commit(new AuthRequest.AddRole("new"));
        ArchiveRig.await(
                () -> !image.timelines().get(0).spans().get(0).segments().isEmpty(), () -> "the role");
        image.identity = 1;
        ArchiveRig.await(() -> image.timelines().get(1).parents().size() == 2, () -> "the link of the image");
        image.put("key", "new");
        leader.awaitArchived();
        Files.move(unlisted, upload);

        try (BackupArchive archive = image.open()) {
            ArchiveTimeline mixed = archive.newest();
            assertThat(image.restore(mixed, RestoreGoal.LATEST)).isNotIn(original.currentHash(), image.currentHash());
            assertThatThrownBy(() -> archive.timelineOf(RestoreGoal.LATEST, 0))
                    .hasMessageContainingAll("has forked", mixed.name() + " up to");
            assertThat(image.warnings).anyMatch(warning -> warning.contains("can mix"));
            assertThat(archive.timelineOf(RestoreGoal.ofIndex(1), 0)).isNotEqualTo(mixed);
        }
    }

    private static void assertTimelines(ArchiveRig... clusters) throws IOException {
        try (BackupArchive archive = clusters[0].open()) {
            assertThat(archive.timelines()).hasSameSizeAs(clusters);
            for (int i = 0; i < clusters.length; i++) {
                ArchiveTimeline timeline = archive.timelines().get(i);
                assertThat(clusters[i].verify(timeline).problems()).isEmpty();
                assertThat(clusters[i].restore(timeline, RestoreGoal.LATEST)).isEqualTo(clusters[i].currentHash());
            }
        }
    }
}
