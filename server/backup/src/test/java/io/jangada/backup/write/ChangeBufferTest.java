package io.jangada.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.FolderTree;
import io.jangada.api.spi.Clock;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.kv.model.Bytes;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangeBufferTest {
    @TempDir
    Path folder = Path.of("");

    private ChangeBuffer open(long applied, long reserveBytes) throws IOException {
        Duration any = Duration.ofSeconds(1);
        ArchiveUrl url = ArchiveUrl.parse("file:/unused");
        return new ChangeBuffer(
                new ArchiveSettings(
                        url, ArchiveKeys.NONE, any, any, any, folder.resolve("buffer"), 1 << 20, reserveBytes),
                RealDisk.open(folder.resolve("buffer")),
                new MajorityClock(Clock.SYSTEM),
                applied);
    }

    private static void append(ChangeBuffer buffer, long from, long to) {
        for (long index = from; index <= to; index++) {
            buffer.append(ArchivedChange.of(index, index, 0, Bytes.wrap(new byte[100_000])), 1);
            buffer.endBatch(index);
        }
    }

    private static List<Long> read(ChangeBuffer buffer, long after, long upTo) throws IOException {
        List<Long> indexes = new ArrayList<>();
        buffer.read(after, upTo, (change, before) -> indexes.add(change.index()));
        return indexes;
    }

    private void cut(long file) throws IOException {
        Path path = folder.resolve("buffer").resolve(ArchivePoint.namesAt(file) + ".changes");
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 1);
        }
    }

    @Test
    void theReplayOfTheLogCompletesAnIncompleteEnd() throws IOException {
        try (ChangeBuffer buffer = open(0, 0)) {
            append(buffer, 1, 5);
        }
        cut(3);

        try (ChangeBuffer buffer = open(2, 0)) {
            append(buffer, 3, 7);
            assertThat(read(buffer, 1, 6)).containsExactly(2L, 3L, 4L, 5L, 6L);
        }
    }

    @Test
    void changesThatOnlyTheStoreHasKeptAreNotCovered() throws IOException {
        try (ChangeBuffer buffer = open(0, 0)) {
            append(buffer, 1, 5);
        }
        cut(3);

        try (ChangeBuffer buffer = open(5, 0)) {
            assertThat(buffer.covers(4)).isFalse();
            assertThat(buffer.covers(5)).isTrue();
        }
    }

    @Test
    void damageInTheMiddleIsNeverSkipped() throws IOException {
        try (ChangeBuffer buffer = open(0, 0)) {
            append(buffer, 1, 5);
            cut(0);

            assertThatThrownBy(() -> read(buffer, 0, 5)).hasMessageContaining("incomplete");
            assertThat(buffer.covers(2)).isFalse();
        }
    }

    @Test
    void aNearlyFullDiskLeavesTwoFiles() throws IOException {
        try (ChangeBuffer buffer = open(0, 1L << 50)) {
            append(buffer, 1, 10);

            assertThat(folder.resolve("buffer").toFile().list()).hasSize(2);
            assertThat(read(buffer, 6, 10)).hasSize(4);
        }
    }

    @Test
    void aFailedFileDoesNotReachTheApplyingThread() throws IOException {
        try (ChangeBuffer buffer = open(0, 0)) {
            FolderTree.delete(folder.resolve("buffer"));

            append(buffer, 1, 5);

            assertThat(buffer.covers(0)).isFalse();
            assertThat(buffer.lastChange()).isEqualTo(5);
        }
    }
}
