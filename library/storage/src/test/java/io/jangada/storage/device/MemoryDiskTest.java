package io.jangada.storage.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.DiskLockedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemoryDiskTest {
    private static final int FILE_BYTES = 300_000;

    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void aFileHasTheSameContentAsAFileOnDisk(@TempDir Path folder) throws IOException {
        Random random = new Random(5);
        try (DiskFile file = disk.create("file");
                DiskFile expected = RealDisk.open(folder).create("file")) {
            for (int turn = 0; turn < 300; turn++) {
                int at = random.nextInt(FILE_BYTES);
                if (random.nextInt(10) == 0) {
                    file.truncate(at);
                    expected.truncate(at);
                } else {
                    byte[] piece = new byte[random.nextInt(100_000)];
                    random.nextBytes(piece);
                    file.write(ByteBuffer.wrap(piece), at);
                    expected.write(ByteBuffer.wrap(piece), at);
                }
                assertThat(file.size()).isEqualTo(expected.size());
                int from = random.nextInt(FILE_BYTES);
                assertThat(read(file, from)).isEqualTo(read(expected, from));
            }
        }
    }

    private static ByteBuffer read(DiskFile file, int from) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(FILE_BYTES);
        assertThat(file.read(content, from)).isEqualTo(content.position());
        return content.flip();
    }

    @Test
    void aRenamedFileReplacesAnother() throws IOException {
        disk.create("old").write(ByteBuffer.wrap(new byte[] {1}), 0);
        disk.create("new");

        disk.rename("old", "new");

        assertThat(disk.list()).containsExactly("new");
        assertThat(disk.open("new").size()).isEqualTo(1);
    }

    @Test
    void missingAndExistingFilesAreReported() throws IOException {
        disk.create("file");

        assertThatThrownBy(() -> disk.create("file")).isInstanceOf(FileAlreadyExistsException.class);
        disk.delete("file");
        assertThatThrownBy(() -> disk.open("file")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> disk.delete("file")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aLockIsHeldUntilItIsClosed() throws IOException {
        try (Closeable lock = disk.lock("LOCK")) {
            assertThat(lock).isNotNull();
            assertThatThrownBy(() -> disk.lock("LOCK")).isInstanceOf(DiskLockedException.class);
        }
        disk.lock("LOCK").close();
    }
}
