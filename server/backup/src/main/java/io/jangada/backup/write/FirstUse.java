package io.jangada.backup.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.TextHash;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The check of a new URL or of new credentials at the start. With settings that have worked before, a member starts
 * without the archive, so that its outage cannot stop the cluster.
 */
public record FirstUse(ArchiveSettings settings) {
    /** The name of the text that explains an archive. */
    public static final String NOTE = "JANGADA-ARCHIVE.txt";

    private static final List<String> VARIABLES = List.of(
            "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_REGION", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");

    private static final String README = """
            This is the archive of a Jangada cluster. Each subfolder has full backups and the changes in between.
            Do not rename or change its files. 'jangada backup list URL' shows what can be restored.
            """;

    /** Writes to the archive and lists it, unless these settings have worked before. It changes no local file. */
    public void check() throws IOException {
        ObjectWriter.loadCompression(settings.room().folder());
        if (!isConfirmed()) {
            // The short text needs no room on a shared disk.
            try (ObjectStore objects = settings.url().open(DiskRoom.ANY)) {
                objects.create(NOTE, ObjectContent.of(README.getBytes(UTF_8)));
                TimelineName.list(objects);
            }
        }
    }

    /** Records that the settings have worked. The folder must exist. */
    void confirm() throws IOException {
        if (!isConfirmed()) {
            PrivateFiles.write(file(), digest());
        }
    }

    private boolean isConfirmed() throws IOException {
        return Files.exists(file()) && Arrays.equals(Files.readAllBytes(file()), digest());
    }

    private Path file() {
        return settings.folder().resolve("CHECKED");
    }

    private byte[] digest() {
        Stream<String> variables = settings.url().folder() == null ? VARIABLES.stream() : Stream.empty();
        return TextHash.of(settings.url() + " " + variables.map(System::getenv).toList())
                .getBytes(UTF_8);
    }
}
