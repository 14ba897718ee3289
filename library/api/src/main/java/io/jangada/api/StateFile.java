package io.jangada.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An immutable file that is a part of a state.
 *
 * <p>Nothing may write to the file while its snapshot is open. If the state machine
 * {@linkplain StateMachine#sharesSnapshotFiles shares its files}, nothing may ever write to it: to change it, write a
 * new one and rename it.
 *
 * <p>If an earlier snapshot has a file with the same name and content, the file is neither stored nor sent again. If it
 * is a hard link to that file, it is not read again either.
 */
public interface StateFile {
    /**
     * Returns the name, which is unique in the state: 1 to 128 ASCII letters, digits, dots, hyphens and underscores.
     * The first character is not a dot.
     */
    String name();

    /** Returns the length in bytes. */
    long sizeBytes() throws IOException;

    /** Returns the content from the beginning. The caller closes the stream. */
    InputStream open() throws IOException;

    /**
     * Returns the path, or empty if the content is not in a file system. The caller may read and link the file, but
     * must not write to it.
     */
    Optional<Path> path();

    /**
     * Returns whether snapshots identify this file by the SHA-256 of its content. The default is true.
     *
     * @see #withoutDigest
     */
    default boolean needsDigest() {
        return true;
    }

    /**
     * Returns this file for a snapshot that does not compute its SHA-256, which is most of the CPU time of a snapshot.
     * The first snapshot that contains the file gives it a unique identity instead.
     *
     * <ul>
     *   <li>Equal files that different nodes have written get different identities. A follower therefore receives the
     *       leader's file even if it has written the same bytes itself.
     *   <li>Versions of the library without this method reject such a snapshot. Use it only if all members have it.
     * </ul>
     */
    default StateFile withoutDigest() {
        StateFile file = this;
        return new StateFile() {
            @Override
            public String name() {
                return file.name();
            }

            @Override
            public long sizeBytes() throws IOException {
                return file.sizeBytes();
            }

            @Override
            public InputStream open() throws IOException {
                return file.open();
            }

            @Override
            public Optional<Path> path() {
                return file.path();
            }

            @Override
            public boolean needsDigest() {
                return false;
            }
        };
    }

    /** Returns the file at a path. Its name in the state is the last element of the path. */
    static StateFile at(Path path) {
        return new StateFile() {
            @Override
            public String name() {
                return String.valueOf(path.getFileName());
            }

            @Override
            public long sizeBytes() throws IOException {
                return Files.size(path);
            }

            @Override
            public InputStream open() throws IOException {
                return Files.newInputStream(path);
            }

            @Override
            public Optional<Path> path() {
                return Optional.of(path);
            }
        };
    }

    /** Returns a file in memory. The array is not copied: do not modify it after this call. */
    static StateFile of(String name, byte[] content) {
        return new StateFile() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public long sizeBytes() {
                return content.length;
            }

            @Override
            public InputStream open() {
                return new ByteArrayInputStream(content);
            }

            @Override
            public Optional<Path> path() {
                return Optional.empty();
            }
        };
    }
}
