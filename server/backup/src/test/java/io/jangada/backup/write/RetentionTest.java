package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.write.ArchiveRig.RigMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The deletions of a leader that has just started, and so knows the ages only from the names. */
final class RetentionTest extends WithRigs {
    @Test
    void twoJumpsOfTheClockDeleteNoMomentInTheRetention() throws IOException {
        ArchiveRig rig = rig();
        rig.retention = Duration.ofDays(2);
        RigMember member = rig.add();
        long now = System.currentTimeMillis();
        List<ArchiveObject> fulls = new ArrayList<>();
        // After four daily backups, the clock jumps twice by 30 days.
        for (int days : List.of(63, 62, 61, 60, 30, 0)) {
            ArchivePoint at = new ArchivePoint(1, now - Duration.ofDays(days).toMillis(), 1, 1);
            ArchiveObject full = new ArchiveObject("timeline", ArchiveObject.Kind.FULL, at, at, 1, 0);
            member.objects.create(full.path(), ObjectContent.EMPTY);
            fulls.add(full);
        }
        ArchivePoint start = fulls.get(0).to();

        new Retention(member.objects, member.settings(), Clock.SYSTEM)
                .apply(new ArchiveObject("timeline", ArchiveObject.Kind.CHANGES, start, start, 1, 0));

        assertThat(ArchiveObject.fullBackups(member.objects, "timeline")).isEqualTo(fulls.subList(1, 6));
    }

    @ParameterizedTest
    @CsvSource({"-1, 1, 0", "0, 1, 1", "2, 1, 1", "3, 1, 1", "0, 3, 0", "2, 3, 0"})
    void reportsALossBeforeAGapOnceIfTheRetentionNeedsTheObject(int lost, int ageDays, int losses) throws IOException {
        ArchiveRig rig = rig();
        rig.retention = Duration.ofDays(2);
        RigMember member = rig.add();
        List<ArchiveObject> all = chain(10, ageDays);
        all.addAll(chain(20, 0));
        for (int i = 0; i < all.size(); i++) {
            if (i != lost) {
                member.objects.create(all.get(i).path(), ObjectContent.EMPTY);
            }
        }

        Retention retention = new Retention(member.objects, member.settings(), Clock.SYSTEM);
        retention.apply(all.get(all.size() - 1));
        retention.apply(all.get(all.size() - 1));

        assertThat(retention.losses()).isEqualTo(losses);
    }

    /** Returns a full backup, the start of its chain, and three segments. */
    private static List<ArchiveObject> chain(long start, int ageDays) {
        long millis = System.currentTimeMillis() - Duration.ofDays(ageDays).toMillis();
        ArchivePoint from = new ArchivePoint(start, millis, start, start);
        List<ArchiveObject> all = new ArrayList<>();
        all.add(new ArchiveObject("timeline", ArchiveObject.Kind.FULL, from, from, start, 0));
        for (long index = start; index <= start + 3; index++) {
            ArchivePoint to = new ArchivePoint(index, millis, index, index);
            all.add(new ArchiveObject("timeline", ArchiveObject.Kind.CHANGES, from, to, start, 0));
            from = to;
        }
        return all;
    }
}
