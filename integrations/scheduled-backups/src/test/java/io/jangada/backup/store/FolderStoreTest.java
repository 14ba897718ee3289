package io.jangada.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class FolderStoreTest {
    @TempDir
    Path folder = Path.of("");

    @Test
    void anObjectIsNeverReplaced() throws IOException {
        ObjectStore store = new FolderStore(folder, DiskRoom.ANY);

        assertThat(store.create("a/b", ObjectContent.of(new byte[] {1}))).isTrue();
        assertThat(store.create("a/b", ObjectContent.of(new byte[] {2}))).isFalse();

        assertThat(folder.resolve("a/b")).hasBinaryContent(new byte[] {1});
        assertThat(folder.resolve("a").toFile().list()).containsExactly("b");
    }

    @Test
    void aListingHasAllPagesAndDeletesOnlyAbandonedParts() throws IOException {
        List<String> names = IntStream.range(100_000, 100_002 + FolderStore.PAGE)
                .mapToObj(Integer::toString)
                .toList();
        for (String name : names) {
            Files.createFile(folder.resolve(name));
        }
        Path current = Files.createFile(folder.resolve(".jangada-" + UUID.randomUUID() + ".part"));
        Path abandoned = Files.createFile(folder.resolve(".jangada-" + UUID.randomUUID() + ".part"));
        assertThat(abandoned.toFile().setLastModified(0)).isTrue();
        List<String> listed = new ArrayList<>();

        new FolderStore(folder, DiskRoom.ANY).list("", names.get(0), (name, bytes) -> listed.add(name));

        assertThat(listed).isEqualTo(names.subList(1, names.size()));
        assertThat(current).exists();
        assertThat(abandoned).doesNotExist();
    }

    @Test
    void anArchiveLeavesRoomOnTheDiskOfTheData() {
        ObjectStore store = new FolderStore(folder, new DiskRoom(folder, Long.MAX_VALUE));

        assertThatThrownBy(() -> store.create("a", ObjectContent.of(new byte[1])))
                .hasMessageContaining("has no room");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void rootWritesAsTheOwnerOfTheArchive() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
        Files.setAttribute(folder, "unix:uid", 4711);

        new FolderStore(folder, DiskRoom.ANY).create("a/b/c", ObjectContent.of(new byte[1]));

        for (String name : List.of("a", "a/b", "a/b/c")) {
            assertThat(Files.getAttribute(folder.resolve(name), "unix:uid")).isEqualTo(4711);
        }
    }

    @Test
    void partsStayWithinTheLimitsOfS3() {
        for (long bytes : new long[] {1, 80_000L << 20, (80_000L << 20) + 1, 5L << 40}) {
            assertThat(S3Store.partBytes(bytes)).isBetween(5L << 20, 5L << 30);
            assertThat(10_000 * S3Store.partBytes(bytes)).isGreaterThanOrEqualTo(bytes);
        }
    }
}
