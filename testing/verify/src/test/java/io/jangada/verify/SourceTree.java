package io.jangada.verify;

import io.jangada.verify.process.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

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

    /**
     * Returns the files whose names end with this text, in any order. Only files that git tracks count, so that the
     * notes and data of a user fail no test. Without git, all files except build output count.
     */
    public static List<Path> files(String ending) {
        return Listing.FILES.stream()
                .filter(file -> file.getFileName().toString().endsWith(ending))
                .toList();
    }

    /** Returns whether this file of a source tree is a page of the user manual. */
    public static boolean isUserPage(Path root, Path file) {
        return file.toString().endsWith(".md")
                && Stream.of("README.md", "docs/library", "docs/server")
                        .map(root::resolve)
                        .anyMatch(file::startsWith);
    }

    private static final class Listing {
        static final List<Path> FILES = Files.exists(root().resolve(".git")) ? tracked() : walk();
    }

    private static List<Path> tracked() {
        ChildProcess.Finished git =
                ChildProcess.run(List.of("git", "ls-files", "-z"), root(), "", Duration.ofMinutes(1));
        // Git rejects the repository of another user.
        return git.exitCode() != 0
                ? walk()
                : Stream.of(git.output().split("\0"))
                        .map(root()::resolve)
                        .filter(Files::isRegularFile)
                        .toList();
    }

    private static List<Path> walk() {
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
                    found.add(file);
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
