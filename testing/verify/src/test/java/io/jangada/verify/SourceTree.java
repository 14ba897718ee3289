package io.jangada.verify;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Finds and reads the files of the source tree. Tests must run in the folder of their module, as they do with Maven.
 */
public final class SourceTree {
    private static final Set<String> NOT_SOURCES = Set.of("target", ".git", "jangada-data", ".idea");

    private SourceTree() {}

    /** Returns the folder with the root {@code pom.xml}. */
    public static Path root() {
        Path module = Path.of("").toAbsolutePath();
        Path root = module.resolve("../..").normalize();
        if (!Files.exists(root.resolve("library/core/pom.xml"))) {
            throw new IllegalStateException(
                    "Cannot find the source tree from " + module + ". Run the tests with mvn in the root folder.");
        }
        return root;
    }

    /** Returns all files whose names end with this text, in any order, without build output. */
    public static List<Path> files(String ending) {
        List<Path> found = new ArrayList<>();
        try {
            Files.walkFileTree(root(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                    return NOT_SOURCES.contains(folder.getFileName().toString())
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (file.getFileName().toString().endsWith(ending)) {
                        found.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    public static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
