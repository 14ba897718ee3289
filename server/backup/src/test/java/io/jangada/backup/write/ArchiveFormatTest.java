package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.read.ArchiveCheck;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Reads an archive that a server has written with the first version of the format. Never replace that file. */
final class ArchiveFormatTest extends WithRigs {
    @Test
    void version1IsVerifiedAndRestored() throws IOException {
        ArchiveRig rig = rig();
        try (ZipInputStream zip =
                new ZipInputStream(requireNonNull(getClass().getResourceAsStream("/archive-version-1.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = rig.archive.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? path : requireNonNull(path.getParent()));
                if (!entry.isDirectory()) {
                    Files.copy(zip, path);
                }
            }
        }

        ArchiveCheck.Result result = rig.verify(rig.timeline());
        assertThat(result.problems()).isEmpty();
        assertThat(result.objects()).isEqualTo(11);
        try (BackupArchive archive = rig.open();
                ArchiveReplay replay = new ArchiveReplay(archive, rig.timeline(), folder, rig.report)) {
            replay.runTo(RestoreGoal.ofTime(Instant.parse("2026-12-29T11:10:45Z")));
            assertThat(replay.store()
                            .range(RangeRequest.of(Bytes.of("a"), Bytes.of("z")))
                            .kvs())
                    .map(kv -> kv.key() + "=" + kv.value())
                    .containsExactly("b=2", "c=3");
            assertThat(replay.store().leases().count()).isOne();
            assertThat(replay.store().auth().roles()).containsOnlyKeys("reader");
        }
    }
}
