package io.jangada.kv.engine;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.zip.CRC32;

/** Keeps a native library from a jar for later processes of the same user, which then need not extract it. */
final class LibraryCache {
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private LibraryCache() {}

    /**
     * Returns a folder below {@code parent} that contains an intact copy of the library with this file name.
     *
     * @throws IOException if there can be no copy that is safe from other users
     */
    static Path folderWith(URL library, String name, Path parent) throws IOException {
        if (!(library.openConnection() instanceof JarURLConnection jar)) {
            throw new IOException(library + " is not in a jar");
        }
        long checksum = jar.getJarEntry().getCrc();
        String user = System.getProperty("user.name");
        UserPrincipal owner =
                parent.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user);
        Path folder = parent.resolve("jangada-library-" + user + "-" + Long.toHexString(checksum));
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(PRIVATE));
        }
        PosixFileAttributes found = Files.readAttributes(folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!found.isDirectory()
                || !found.owner().equals(owner)
                || !found.permissions().equals(PRIVATE)) {
            throw new IOException(folder + " is not a private folder of " + user);
        }
        Path copy = folder.resolve(name);
        if (!Files.exists(copy) || checksumOf(copy) != checksum) {
            // Other processes can use the old file, so it is replaced and never overwritten.
            Path part = Files.createTempFile(folder, name, ".part");
            try (InputStream content = jar.getInputStream()) {
                Files.copy(content, part, StandardCopyOption.REPLACE_EXISTING);
                Files.move(part, copy, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(part);
            }
        }
        return folder;
    }

    private static long checksumOf(Path file) throws IOException {
        CRC32 checksum = new CRC32();
        ByteBuffer chunk = ByteBuffer.allocateDirect(128 << 10);
        try (FileChannel content = FileChannel.open(file)) {
            while (content.read(chunk.clear()) >= 0) {
                checksum.update(chunk.flip());
            }
        }
        return checksum.getValue();
    }
}
