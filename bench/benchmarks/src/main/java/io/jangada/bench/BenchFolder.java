package io.jangada.bench;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Creates and deletes the temporary folder of a benchmark, on the disk to measure. */
public final class BenchFolder {

    private BenchFolder() {}

    public static Path begin(Path parent) {
        try {
            Files.createDirectories(parent);
            return Files.createTempDirectory(parent, "bench-");
        } catch (IOException e) {
            String failure = FileErrors.explained("Cannot create a folder in " + parent + ": " + e, e);
            throw new UncheckedIOException(failure + ". You can choose another place with --folder.", e);
        }
    }

    /** Returns the total size of all files. Hard links to one file count once. Files may be deleted meanwhile. */
    public static long bytes(Path folder) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException problem) throws IOException {
                if (problem instanceof NoSuchFileException && !file.equals(folder)) {
                    return FileVisitResult.CONTINUE;
                }
                throw problem;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    public static void end(Path folder) {
        try {
            FolderTree.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
