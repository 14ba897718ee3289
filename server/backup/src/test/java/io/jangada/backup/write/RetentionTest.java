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
}
