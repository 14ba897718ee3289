package io.jangada.storage.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the states that a crash during a move of the segments can leave. */
class SegmentFolderTest {
    private static final String SEGMENT = "0000000000000001.log";

    private final Path root;
    private final Path own;

    SegmentFolderTest(@TempDir Path folder) throws IOException {
        this.root = folder.toRealPath();
        this.own = Files.createDirectory(root.resolve("node"));
        Files.writeString(own.resolve(SEGMENT), "entries");
    }

    @Test
    void aCrashBeforeTheSwitchKeepsTheSource() throws IOException {
        Path partial = Files.createDirectories(root.resolve("wal/log-1"));
        Files.writeString(partial.resolve(SEGMENT), "ent");
        Files.writeString(own.resolve("SEGMENTS.previous"), ".\n");
        Files.writeString(own.resolve("SEGMENTS.next"), partial + "\n");
        assertThat(RealDisk.open(own).path(SEGMENT)).contains(own.resolve(SEGMENT));

        assertThat(SegmentFolder.place(own, root.resolve("wal")).resolve(SEGMENT))
                .hasContent("entries");
        assertThat(partial).doesNotExist();
        assertThat(own.resolve(SEGMENT)).doesNotExist();
    }

    @Test
    void aCrashAfterTheSwitchKeepsTheTarget() throws IOException {
        Path target = SegmentFolder.place(own, root.resolve("wal"));
        Files.writeString(own.resolve(SEGMENT), "outdated");
        Files.writeString(own.resolve("SEGMENTS.previous"), ".\n");
        assertThat(RealDisk.open(own).list()).containsExactly(SEGMENT, "LOCK");

        assertThat(SegmentFolder.place(own, null).resolve(SEGMENT)).hasContent("entries");
        assertThat(target).doesNotExist();
    }

    @Test
    void anIncompleteRecordDeletesNothing() throws IOException {
        Path other =
                Files.writeString(Files.createDirectory(root.resolve("other")).resolve(SEGMENT), "others");
        Files.writeString(own.resolve("SEGMENTS.next"), root.resolve("other").toString());
        assertThat(SegmentFolder.place(own, null).resolve(SEGMENT)).hasContent("entries");
        assertThat(other).exists();
    }

    @Test
    void aCopyOfTheFolderCannotUseTheSegmentsOfTheOriginal() throws IOException {
        Path target = SegmentFolder.place(own, root.resolve("wal"));
        Path copy = copyOf(own, root.resolve("copy"));
        assertThatThrownBy(() -> RealDisk.open(copy).lock("LOCK")).hasMessageContaining("belongs to " + own);
        assertThatThrownBy(() -> SegmentFolder.place(copy, null)).hasMessageContaining("belongs to " + own);
        assertThatThrownBy(() -> SegmentFolder.place(copy, root.resolve("wal"))).hasMessageContaining("belongs to");
        assertThat(target.resolve(SEGMENT)).hasContent("entries");
    }

    @Test
    void aCopyOfBothFoldersLeavesTheOriginalsUnchanged() throws IOException {
        Path target = SegmentFolder.place(own, root.resolve("wal"));
        Path copied = copyOf(target, root.resolve("wal.bak").resolve(target.getFileName()));
        assertThat(SegmentFolder.place(copyOf(own, root.resolve("copy")), root.resolve("wal.bak")))
                .isEqualTo(copied);
        assertThat(SegmentFolder.place(own, root.resolve("wal")).resolve(SEGMENT))
                .hasContent("entries");
    }

    @Test
    void aMovedFolderKeepsItsSegments() throws IOException {
        Path target = SegmentFolder.place(own, root.resolve("wal"));
        assertThat(SegmentFolder.place(Files.move(own, root.resolve("moved")), root.resolve("wal")))
                .isEqualTo(target);
    }

    private static Path copyOf(Path folder, Path copy) throws IOException {
        Files.createDirectories(copy);
        for (String name : RealDisk.namesIn(folder)) {
            Files.copy(folder.resolve(name), copy.resolve(name));
        }
        return copy;
    }
}
