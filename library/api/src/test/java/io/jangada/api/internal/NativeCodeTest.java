package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeCodeTest {
    @Test
    void eachFolderIsTriedAndNoCopyRemains(@TempDir Path data) {
        List<Path> tried = new ArrayList<>();
        NativeCode.Loader failing = folder -> {
            tried.add(folder);
            throw new UnsatisfiedLinkError(Files.createFile(folder.resolve("a.so")) + ": failed to map segment");
        };

        assertThatThrownBy(() -> NativeCode.load("failing", failing, data.resolve("missing")))
                .hasMessageContainingAll(
                        data + " (failed to map segment)",
                        System.getProperty("user.home") + " (",
                        "ROCKSDB_SHAREDLIB_DIR");
        assertThat(tried).hasSizeGreaterThan(1).noneMatch(Files::exists);
    }

    @Test
    void onlyOldCopiesOfOtherProcessesAreDeleted(@TempDir Path data) throws IOException {
        Path old = Files.createDirectory(data.resolve("library-jangada-1"));
        Files.createFile(old.resolve("a.dll"));
        Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));
        Path young = Files.createDirectory(data.resolve("library-jangada-2"));
        Path foreign = Files.setLastModifiedTime(
                Files.createFile(data.resolve("library-of-user")), FileTime.fromMillis(1_000));

        NativeCode.load(
                "only in the data folder",
                folder -> {
                    if (!folder.startsWith(data)) {
                        throw new IOException("noexec");
                    }
                },
                data);

        assertThat(FolderTree.list(data)).containsExactly(young, foreign);
    }
}
