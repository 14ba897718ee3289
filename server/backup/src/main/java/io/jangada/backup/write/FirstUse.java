package io.jangada.backup.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.TimelineName;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import java.io.IOException;

/** The check of the settings at the start of a member. */
public record FirstUse(ArchiveSettings settings) {
    /** The name of the text that explains an archive. */
    public static final String NOTE = "JANGADA-ARCHIVE.txt";

    private static final String README = """
            This is the archive of a Jangada cluster. Each subfolder has full backups and the changes in between.
            Do not rename or change its files. 'jangada backup list URL' shows what can be restored.
            """;

    /** Checks that this system can compress. It changes no local file. */
    public void checkCompression() throws IOException {
        ObjectWriter.loadCompression(settings.room().folder());
    }

    /** Writes to the archive and lists it. Returns whether a cluster has used it. */
    public boolean findsData() throws IOException {
        // The short text needs no room on a shared disk.
        try (ObjectStore objects = settings.url().open(DiskRoom.ANY)) {
            writeNote(objects);
            return !TimelineName.list(objects).isEmpty();
        }
    }

    static void writeNote(ObjectStore objects) throws IOException {
        objects.create(NOTE, ObjectContent.of(README.getBytes(UTF_8)));
    }
}
