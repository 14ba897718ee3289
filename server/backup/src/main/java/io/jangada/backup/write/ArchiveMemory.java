package io.jangada.backup.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ParentLink;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The facts about the archive that outlast a restart of the member. Not thread-safe. */
public final class ArchiveMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveMemory.class);
    private static final String NEWEST = "NEWEST";
    private static final String PARENT = "PARENT";
    private static final int MAX_BYTES = 512;

    /** The moment from which this cluster was restored. */
    final @Nullable ParentLink parent;

    private final Disk disk;
    private final String url;
    private @Nullable ArchiveObject newest;

    ArchiveMemory(Disk disk, ArchiveUrl archive) {
        this.disk = disk;
        this.url = shortHash(archive.toString());
        this.parent = ParentLink.parse(read(PARENT));
        String[] parts = read(NEWEST).split("/");
        if (parts.length == 4 && parts[0].equals(url)) {
            newest = ArchiveObject.parse(parts[1], ArchiveObject.Kind.CHANGES, parts[3]);
        }
    }

    /** Returns the first 16 hexadecimal digits of the text's SHA-256. */
    private static String shortHash(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Records the origin of a restored member in the folder of its buffer. */
    public static void writeParent(Disk disk, ParentLink parent) throws IOException {
        write(disk, PARENT, parent.name());
    }

    /** Empties the buffer of a member without an archive. The facts stay, so it can continue its timeline later. */
    public static void deleteChanges(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.changes")) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Returns the newest segment that this member has found to be a part of its history. */
    @Nullable
    ArchiveObject newest() {
        return newest;
    }

    void remember(ArchiveObject segment) {
        if (!segment.equals(newest)) {
            newest = segment;
            try {
                write(disk, NEWEST, url + "/" + segment.path());
            } catch (IOException e) {
                LOG.debug("the archive continues without a record of its end", e);
            }
        }
    }

    private String read(String name) {
        try (InputStream in = DiskStreams.reading(disk.open(name))) {
            return new String(in.readNBytes(MAX_BYTES), UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    private static void write(Disk disk, String name, String line) throws IOException {
        boolean exists = disk.list().contains(name);
        try (DiskFile file = exists ? disk.open(name) : disk.create(name)) {
            file.write(UTF_8.encode(line + "\n"), 0);
            file.force(false);
        }
        if (!exists) {
            disk.sync();
        }
    }
}
