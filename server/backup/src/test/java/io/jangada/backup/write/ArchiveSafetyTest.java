package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.write.ArchiveRig.RigMember;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.StateMarkRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that prevent a wrong restore after a gap, after two writers, and with a copy of a cluster. */
final class ArchiveSafetyTest extends WithRigs {
    @Test
    void aTimeBetweenTwoTimelinesOfAClusterIsRejected() throws IOException {
        ArchiveRig rig = rig();
        rig.leader().kill();
        ArchiveRig.awaitEndOfWriters();
        awaitNextMillisecond();
        rig.put("key", "in the gap");
        Instant inGap = Instant.now();
        awaitNextMillisecond();
        RigMember next = rig.add();
        next.installSnapshot();
        next.start().leads = true;
        next.awaitArchived();

        try (BackupArchive archive = rig.open()) {
            assertThatThrownBy(() ->
                            rig.restore(archive.timelineOf(RestoreGoal.ofTime(inGap), 0), RestoreGoal.ofTime(inGap)))
                    .hasMessageContainingAll("ends before that moment", "can be restored is revision 1");
            // No member knows the end of the first timeline, which can be that of a copy.
            assertThatThrownBy(() -> archive.timelineOf(RestoreGoal.LATEST, 0)).hasMessageContaining("--timeline");
        }
        // A member that remembers the end connects the timelines.
        RigMember first = rig.members.get(0);
        first.installSnapshot();
        first.start();
        ArchiveRig.await(() -> !rig.timelines().get(1).parents().isEmpty(), () -> "the link");
        try (BackupArchive archive = rig.open()) {
            assertThat(rig.restore(archive.timelineOf(RestoreGoal.LATEST, 0), RestoreGoal.LATEST))
                    .isEqualTo(rig.currentHash());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTimelineIsNoGapIfNoChangeIsMissing(boolean remembersEarlierTimeline) throws IOException {
        ArchiveRig rig = rig();
        rig.identity = remembersEarlierTimeline ? 0 : 1;
        RigMember next = rig.leader();
        RigMember first = rig.add().start();
        first.awaitArchived();
        next.kill();
        first.kill();
        ArchiveRig.awaitEndOfWriters();
        rig.identity = 1;
        first.start().leads = true;
        int timelines = remembersEarlierTimeline ? 2 : 1;
        ArchiveRig.await(() -> rig.timelines().size() == timelines, () -> "the timeline of the identity");
        rig.put("key", "archived");
        first.awaitArchived();
        first.kill();
        ArchiveRig.awaitEndOfWriters();

        // The next leader cannot compare the last segment, and its full backup follows an entry without a change.
        next.installSnapshot();
        rig.fullInterval = Duration.ofMillis(1);
        next.start();
        rig.commit(new StateMarkRequest(Bytes.EMPTY, 1));
        next.leads = true;
        ArchiveRig.await(
                () -> rig.timelines().stream().skip(timelines).anyMatch(ArchiveTimeline::isComplete),
                () -> "a new timeline");

        assertThat(next.status().gaps()).isZero();
    }

    @Test
    void retentionKeepsTheBaseIfTheChainOmitsALaterFullBackup() throws IOException {
        ArchiveRig rig = rig();
        RigMember follower = rig.add().start();
        RigMember leader = rig.leader();
        follower.kill();
        leader.kill();
        ArchiveRig.awaitEndOfWriters();
        String timeline = rig.timeline().name().toString();
        rig.put("key", "one");
        rig.fullInterval = Duration.ofMillis(1);
        leader.start().leads = true;
        ArchiveRig.await(() -> rig.timeline().spans().get(0).fulls().size() > 1, () -> "a second full backup");
        leader.kill();
        ArchiveRig.awaitEndOfWriters();

        // The follower does not see the leader's segment, as if both had written at the same time.
        Path segment = rig.archive.resolve(
                rig.timeline().spans().get(0).segments().get(0).path());
        Path hidden = Files.move(segment, folder.resolve("hidden"));
        List<ArchiveObject> fulls = ArchiveObject.fullBackups(rig.url().open(DiskRoom.ANY), timeline);
        for (ArchiveObject full : fulls.subList(1, fulls.size())) {
            Files.move(rig.archive.resolve(full.path()), folder.resolve(full.name()));
        }
        rig.put("key", "two");
        follower.start().awaitArchived();
        follower.kill();
        ArchiveRig.awaitEndOfWriters();
        Files.move(hidden, segment);
        Files.move(
                folder.resolve(fulls.get(1).name()),
                rig.archive.resolve(fulls.get(1).path()));

        new Retention(rig.url().open(DiskRoom.ANY), leader.settings(), Clock.SYSTEM).keepLast(fulls.subList(0, 2));

        rig.assertComplete(1);
    }

    @Test
    void aCopyWithOtherKeysDoesNotContinueTheStartOfAChain() throws IOException {
        ArchiveRig original = rig();
        original.put("key", "original");
        original.leader().kill();
        ArchiveRig.awaitEndOfWriters();
        awaitNextMillisecond();

        ArchiveRig copy = rig();
        copy.put("key", "copy");
        RigMember leader = copy.leader();
        copy.put("other", "value");
        leader.awaitArchived();

        try (BackupArchive archive = copy.open()) {
            assertThat(archive.timelines()).hasSize(2);
            assertThat(copy.restore(archive.timelines().get(0), RestoreGoal.LATEST))
                    .isEqualTo(original.currentHash());
            assertThat(copy.restore(archive.timelines().get(1), RestoreGoal.LATEST))
                    .isEqualTo(copy.currentHash());
        }
    }

    private static void awaitNextMillisecond() {
        long now = System.currentTimeMillis();
        ArchiveRig.await(() -> System.currentTimeMillis() > now, () -> "the clock");
    }
}
