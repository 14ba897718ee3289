package io.jangada.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** The identity, the size and the time of the latest write of a file, which show whether it changes. */
public record FileStamp(Path file, String attributes) {
    public static FileStamp of(Path file) throws IOException {
        BasicFileAttributes read = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileStamp(file, read.fileKey() + " " + read.size() + " " + read.lastModifiedTime());
    }

    public void requireUnchanged() throws IOException {
        if (!equals(of(file))) {
            throw new IOException("The file " + file + " has changed while its snapshot was open. Give the node a"
                    + " complete copy, for example with SnapshotFolder.write");
        }
    }
}
