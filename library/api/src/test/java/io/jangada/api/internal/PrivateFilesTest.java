package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class PrivateFilesTest {
    private final Path temp;

    PrivateFilesTest(@TempDir Path temp) {
        this.temp = temp;
    }

    @Test
    void newFoldersAndFilesArePrivateAlsoInPlaceOfAPublicFile() throws IOException {
        Path folder = PrivateFiles.createFolders(withMode(temp, 0755).resolve("a/b"));
        Path file = withMode(Files.writeString(folder.resolve("file"), "previous"), 0644);
        PrivateFiles.write(file, new byte[] {'x'});
        assertThat(file).hasContent("x");
        assertThat(mode(file)).isEqualTo("rw-------");
        assertThat(mode(folder)).isEqualTo(mode(temp.resolve("a"))).isEqualTo("rwx------");
        assertThat(mode(temp)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void aFolderThatOthersMayNeedKeepsItsMode() throws IOException {
        Path own = withMode(Files.createFile(temp.resolve("own")), 0664);
        Path other = withMode(Files.createFile(temp.resolve("other")), 0644);
        assertThat(PrivateFiles.restrictFolder(withMode(temp, 0755), "own"::equals))
                .isTrue();
        assertThat(mode(own)).isEqualTo("rw-------");
        assertThat(mode(other)).isEqualTo("rw-r--r--");
        assertThat(mode(temp)).isEqualTo("rwxr-xr-x");

        Files.delete(other);
        PrivateFiles.restrictFolder(withMode(temp, 01777), "own"::equals);
        assertThat(mode(temp)).isEqualTo("rwxrwxrwx");
        PrivateFiles.restrictFolder(withMode(temp, 0777), "own"::equals);
        assertThat(mode(temp)).isEqualTo("rwx------");
    }

    @Test
    void linksDoNotChangeFilesInOtherFolders() throws IOException {
        Path outside = withMode(Files.createFile(temp.resolve("outside")), 0644);
        Path folder = withMode(Files.createDirectory(temp.resolve("data")), 0755);
        Files.createLink(folder.resolve("hard"), outside);
        Files.createSymbolicLink(folder.resolve("soft"), withMode(temp, 0755));
        assertThat(PrivateFiles.restrictFolder(folder, name -> true)).isTrue();
        assertThat(mode(outside)).isEqualTo("rw-r--r--");
        assertThat(mode(temp)).isEqualTo("rwxr-xr-x");
        assertThat(mode(folder)).isEqualTo("rwx------");
    }

    @Test
    void aFileSystemWithoutPosixPermissionsWorks() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(temp.resolve("files.zip"), Map.of("create", "true"))) {
            assertThat(zip.supportedFileAttributeViews()).doesNotContain("posix");
            Path folder = PrivateFiles.createFolder(
                    PrivateFiles.createFolders(zip.getPath("/a/b")).resolve("c"));
            PrivateFiles.write(folder.resolve("file"), new byte[] {'x'});
            assertThat(PrivateFiles.restrictFolder(folder, name -> true)).isTrue();
            assertThat(Files.readString(folder.resolve("file"))).isEqualTo("x");
        }
    }

    private static Path withMode(Path path, int mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", mode);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
