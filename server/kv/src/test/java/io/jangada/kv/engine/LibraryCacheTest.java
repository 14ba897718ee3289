package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

class LibraryCacheTest {
    private final Path parent;

    LibraryCacheTest(@TempDir Path parent) {
        this.parent = parent;
    }

    private Path folder() throws IOException {
        return LibraryCache.folderWith(RocksDB.class.getResource("RocksDB.class"), "copy", parent);
    }

    @Test
    void anIntactCopyIsReused() throws IOException {
        Files.setLastModifiedTime(folder().resolve("copy"), FileTime.fromMillis(0));

        assertThat(Files.getLastModifiedTime(folder().resolve("copy")).toMillis())
                .isZero();
    }

    @Test
    void aPartialCopyIsReplaced() throws IOException {
        Path copy = folder().resolve("copy");
        byte[] intact = Files.readAllBytes(copy);
        Files.write(copy, Arrays.copyOf(intact, 100));

        assertThat(folder().resolve("copy")).hasBinaryContent(intact);
    }

    @Test
    void aFolderThatOthersCanChangeIsRejected() throws IOException {
        Files.setPosixFilePermissions(folder(), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThatThrownBy(this::folder).hasMessageContaining("not a private folder");
    }

    @Test
    void aLinkIsRejected() throws IOException {
        Path folder = folder();
        Files.createSymbolicLink(folder, Files.move(folder, parent.resolve("other")));

        assertThatThrownBy(this::folder).hasMessageContaining("not a private folder");
    }
}
