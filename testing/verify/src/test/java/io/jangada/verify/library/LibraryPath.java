package io.jangada.verify.library;

import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ServerCommand;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The class path of a program that depends only on {@code io.jangada:jangada}, selected from the class path of the
 * tests.
 */
final class LibraryPath {
    private static final Pattern LIBRARIES =
            Pattern.compile("(netty-(buffer|codec-base|common|handler|resolver|transport"
                    + "|transport-classes-epoll|transport-native-epoll|transport-native-unix-common)"
                    + "|jctools-core|jspecify|slf4j-api)-.*\\.jar");

    private LibraryPath() {}

    static List<Path> entries() {
        return ServerCommand.classPath().stream()
                .filter(entry -> isOurs(entry)
                        || LIBRARIES.matcher(entry.getFileName().toString()).matches())
                .toList();
    }

    static String asText() {
        return entries().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns whether an entry is a library module of this build: a jar or a folder of classes in {@code target}. */
    private static boolean isOurs(Path entry) {
        return entry.startsWith(SourceTree.root().resolve("library")) && !entry.endsWith("test-classes");
    }

    /** Returns the path of a program that depends on {@code jangada-objects}. */
    static String withObjects() {
        return ServerCommand.classPath().stream()
                .filter(entry -> entry.startsWith(SourceTree.root().resolve("integrations/objects"))
                        || entry.startsWith(SourceTree.root().resolve("integrations/remote"))
                        || entry.getFileName().toString().matches("(jackson-(core|databind|annotations)|objenesis)-.*"))
                .map(entry -> File.pathSeparator + entry)
                .collect(Collectors.joining("", asText(), ""));
    }
}
