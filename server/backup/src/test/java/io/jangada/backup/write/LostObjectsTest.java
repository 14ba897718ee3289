package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.format.PrunedTimelines;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.ObjectContent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reports of a leader about chains that it does not write. */
final class LostObjectsTest extends WithRigs {
    private static final String OWN = new TimelineName(2, 7, 1).toString();
    private static final String OLD = new TimelineName(1, 7, 1).toString();
    private static final String FOREIGN = new TimelineName(1, 8, 1).toString();

    @ParameterizedTest
    @CsvSource({"1, 1, 0", "0, 1, 1", "2, 1, 1", "3, 1, 1", "4, 1, 1", "0, 3, 0", "2, 3, 0", "4, 3, 0"})
    void aNewLeaderReportsEachLossOnceIfTheRetentionNeedsTheObject(int lost, int ageDays, int losses)
            throws IOException {
        Archive archive = new Archive();
        List<ArchiveObject> beforeGap = archive.chain(OWN, 10, ageDays);
        List<ArchiveObject> old = archive.chain(OLD, 1, ageDays);
        assertThat(archive.lossesOfANewLeader()).isZero();

        archive.member.objects.delete(beforeGap.get(lost).path());
        assertThat(archive.lossesOfANewLeader()).isEqualTo(losses);
        archive.member.objects.delete(old.get(lost).path());
        assertThat(archive.lossesOfANewLeader()).isEqualTo(2L * losses);
    }

    @Test
    void theTimelineOfAnotherClusterCountsIfTheDataCameFromIt() throws IOException {
        Archive archive = new Archive();
        ArchiveObject end = archive.chain(FOREIGN, 1, 1).get(4);
        archive.member.objects.delete(end.path());
        assertThat(archive.lossesOfANewLeader()).isZero();

        archive.member.objects.create(
                ParentLink.folder(OWN) + new ParentLink(FOREIGN, end.to()).name(), ObjectContent.EMPTY);

        assertThat(archive.lossesOfANewLeader()).isOne();
    }

    /** Without its end, a timeline can match an old disk image, which then continues it. */
    @ParameterizedTest
    @CsvSource({"true, 0, 1, 1", "true, 5, 1, 1", "false, 0, 1, 0", "false, 5, 1, 0", "true, 5, 3, 0"})
    void anotherSegmentDoesNotHideALostEnd(boolean isLost, int longer, int ageDays, int losses) throws IOException {
        Archive archive = new Archive();
        ArchiveObject end = archive.chain(OLD, 1, ageDays).get(4);
        archive.member.objects.create(
                ParentLink.endsFolder(OWN) + new ParentLink(OLD, end.to()).name(), ObjectContent.EMPTY);
        if (isLost) {
            archive.member.objects.delete(end.path());
        }
        ArchivePoint to = new ArchivePoint(end.to().index() + longer, end.to().timeMillis(), 9, 9);
        ArchiveObject other = new ArchiveObject(OLD, end.kind(), end.from(), to, end.chain(), 0);
        archive.member.objects.create(other.path(), ObjectContent.EMPTY);

        assertThat(archive.lossesOfANewLeader()).isEqualTo(losses);
        LostObjects image = archive.leader();
        image.check(other);
        assertThat(image.losses()).isEqualTo(losses);

        archive.member.objects.delete(ParentLink.endsFolder(OWN) + new ParentLink(OLD, end.to()).name());
        LostObjects afterPrune = archive.leader();
        afterPrune.check(other);
        assertThat(afterPrune.losses()).as("losses without the first record").isEqualTo(losses);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aMissingParentIsALossUntilItIsPruned(int ageDays) throws IOException {
        Archive archive = new Archive();
        List<ArchiveObject> old = archive.chain(FOREIGN, 1, ageDays);
        archive.member.objects.create(
                ParentLink.folder(OWN) + new ParentLink(FOREIGN, old.get(4).to()).name(), ObjectContent.EMPTY);
        LostObjects leader = archive.leader();
        for (ArchiveObject object : old) {
            leader.check(archive.head);
            archive.member.objects.delete(object.path());
        }
        assertThat(leader.losses()).isZero();

        leader.check(archive.head);
        assertThat(leader.losses()).isOne();
        assertThat(archive.lossesOfANewLeader()).isOne();

        PrunedTimelines.add(archive.member.objects, FOREIGN);
        assertThat(archive.lossesOfANewLeader()).isZero();
    }

    private final class Archive {
        final ArchiveRig.RigMember member;
        final ArchiveObject head;

        Archive() throws IOException {
            ArchiveRig rig = rig();
            rig.retention = Duration.ofDays(2);
            member = rig.add();
            head = chain(OWN, 20, 0).get(4);
        }

        LostObjects leader() {
            return new LostObjects(member.objects, member.settings(), Clock.SYSTEM);
        }

        long lossesOfANewLeader() throws IOException {
            LostObjects leader = leader();
            for (int i = 0; i < 3; i++) {
                leader.check(head);
            }
            return leader.losses();
        }

        /** Writes a full backup, the start of its chain, and three segments. */
        List<ArchiveObject> chain(String timeline, long start, int ageDays) throws IOException {
            long millis = System.currentTimeMillis() - Duration.ofDays(ageDays).toMillis();
            ArchivePoint from = new ArchivePoint(start, millis, start, start);
            List<ArchiveObject> all = new ArrayList<>();
            all.add(new ArchiveObject(timeline, ArchiveObject.Kind.FULL, from, from, start, 0));
            for (long index = start; index <= start + 3; index++) {
                ArchivePoint to = new ArchivePoint(index, millis, index, index);
                all.add(new ArchiveObject(timeline, ArchiveObject.Kind.CHANGES, from, to, start, 0));
                from = to;
            }
            for (ArchiveObject object : all) {
                member.objects.create(object.path(), ObjectContent.EMPTY);
            }
            return all;
        }
    }
}
