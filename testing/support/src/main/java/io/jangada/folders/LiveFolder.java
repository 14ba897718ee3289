package io.jangada.folders;

import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lists a folder in which a running node or database creates and deletes files. */
public final class LiveFolder {
    private LiveFolder() {}

    /** Returns this path and all below it. Unlike {@code Files.walk}, it does not fail if one of them disappears. */
    public static Stream<Path> walk(Path top) {
        File[] children = top.toFile().listFiles();
        return children == null
                ? Stream.of(top)
                : Stream.concat(Stream.of(top), Stream.of(children).flatMap(child -> walk(child.toPath())));
    }
}
