package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class FolderTreeTest {
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void deletesLinksButNotTheirTargets(@TempDir Path folder) throws IOException {
        Path kept = Files.createDirectories(folder.resolve("other/kept"));
        Path deep = Files.createDirectories(folder.resolve("tree/a/b"));
        Files.createSymbolicLink(deep.resolve("link"), folder.resolve("other"));
        Files.createSymbolicLink(folder.resolve("dangling"), folder.resolve("missing"));

        for (String name : List.of("tree", "dangling", "missing")) {
            FolderTree.delete(folder.resolve(name));
        }

        assertThat(FolderTree.list(folder)).containsExactly(folder.resolve("other"));
        assertThat(kept).exists();
    }
}
