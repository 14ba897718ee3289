package io.jangada.storage.device;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the segments of a log outside the folder of its node, for example on a faster disk. The file {@code SEGMENTS}
 * in the node's folder then contains their path, and {@link RealDisk} follows it.
 *
 * <p>A move copies the segments, and takes effect when it replaces or deletes {@code SEGMENTS}. Before that, it records
 * both paths, so that the next call can delete the copy that a crash has left.
 *
 * <p>The file {@code OWNER} beside the segments names the folder of the node, so that a copy of it cannot change them.
 */
public final class SegmentFolder {
    private static final String CURRENT = "SEGMENTS";
    private static final String NEXT = "SEGMENTS.next";
    private static final String PREVIOUS = "SEGMENTS.previous";
    private static final String OWNER = "OWNER";
    private static final String LOCK = "LOCK";
    private static final Pattern SEGMENT_FILE = Pattern.compile("[0-9a-f]{16}\\.(log|spare)|next\\.tmp");

    private SegmentFolder() {}

    /**
     * Moves the segments of a node that does not run, unless they are in the right place.
     *
     * @param folder the folder of the node; it is created if it does not exist
     * @param parent the folder in which the segments get a subfolder of their own; null for the folder of the node
     * @return the folder that contains the segments
     * @throws IOException if the segments are missing or cannot be moved; none is lost then
     */
    public static Path place(Path folder, @Nullable Path parent) throws IOException {
        Path own = RealDisk.created(folder);
        if (parent == null && RealDisk.namesIn(own).stream().noneMatch(SegmentFolder::isRecord)) {
            return own;
        }
        Closeable lock = RealDisk.lock(own.resolve(LOCK), false);
        try (lock) {
            if (parent != null) {
                followMoved(own, parent);
            }
            Path current = of(own);
            deleteOthers(own, current);
            Path wanted = parent == null ? null : RealDisk.created(parent);
            if (wanted == null ? current.equals(own) : !current.equals(own) && wanted.equals(current.getParent())) {
                return claim(own, current);
            }
            // Each move uses a new name, so that followMoved never finds an outdated copy.
            String name = "log-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
            move(own, current, wanted == null ? own : wanted.resolve(name));
            return claim(own, of(own));
        }
    }

    private static Path claim(Path own, Path segments) throws IOException {
        if (!segments.equals(own) && !own.equals(read(segments.resolve(OWNER)))) {
            write(segments, OWNER, own);
        }
        return segments;
    }

    /** Returns the folder of another node that uses these segments, or null. */
    private static @Nullable Path otherOwner(Path own, Path segments) throws IOException {
        Path owner = read(segments.resolve(OWNER));
        Path named = owner == null ? null : read(owner.resolve(CURRENT));
        boolean uses = named != null && Files.exists(named) && Files.isSameFile(named, segments);
        return owner != null && uses && !Files.isSameFile(owner, own) ? owner : null;
    }

    /** Returns the folder with the segments of this node. */
    static Path of(Path own) throws IOException {
        if (!Files.exists(own.resolve(CURRENT))) {
            return own;
        }
        Path recorded = read(own.resolve(CURRENT));
        if (recorded == null || !Files.isDirectory(recorded)) {
            throw new IOException("the log of " + own + " is missing: the file " + CURRENT + " there names "
                    + (recorded == null ? "no folder" : recorded)
                    + ". Mount its disk, or configure the folder to which it was moved");
        }
        Path owner = otherOwner(own, recorded);
        if (owner != null) {
            throw new IOException("the log in " + recorded + " belongs to " + owner + ", of which " + own
                    + " is a copy. Copy the folder of the log too and configure that copy, or delete the original");
        }
        return recorded.toRealPath();
    }

    /** Returns whether a file with this name belongs into the folder of the segments. */
    static boolean contains(String name) {
        return SEGMENT_FILE.matcher(name).matches();
    }

    /** Returns whether a file with this name contains the path of segments. */
    static boolean isRecord(String name) {
        return name.equals(CURRENT) || name.equals(NEXT) || name.equals(PREVIOUS);
    }

    /** Records the new path if the operator has moved or copied the segments, or has mounted their disk elsewhere. */
    private static void followMoved(Path own, Path parent) throws IOException {
        Path recorded = read(own.resolve(CURRENT));
        if (recorded != null && (!Files.isDirectory(recorded) || otherOwner(own, recorded) != null)) {
            Path moved = parent.resolve(String.valueOf(recorded.getFileName()));
            if (Files.isDirectory(moved)) {
                write(own, NEXT, moved.toRealPath());
                switchTo(own, moved);
            }
        }
    }

    private static void move(Path own, Path source, Path target) throws IOException {
        // A running node with a copy of the node's folder would lose its segments.
        Closeable lock = source.equals(own) ? () -> {} : RealDisk.lock(source.resolve(LOCK), false);
        try (lock) {
            write(own, PREVIOUS, source);
            write(own, NEXT, target);
            try {
                copy(source, RealDisk.created(target));
            } catch (IOException e) {
                deleteOthers(own, source);
                throw RealDisk.failure("move the log from " + source + " to", target, e);
            }
            switchTo(own, target);
        }
        deleteOthers(own, of(own));
    }

    private static void copy(Path source, Path target) throws IOException {
        for (String name : RealDisk.namesIn(source)) {
            if (contains(name) && name.endsWith(".log")) {
                DurableFiles.syncFile(Files.copy(source.resolve(name), target.resolve(name)));
            }
        }
        RealDisk.syncFolder(target);
    }

    private static void switchTo(Path own, Path target) throws IOException {
        if (target.equals(own)) {
            Files.delete(own.resolve(CURRENT));
            RealDisk.syncFolder(own);
        } else {
            DurableFiles.rename(own.resolve(NEXT), own.resolve(CURRENT));
        }
    }

    /** Deletes the segments that a move has copied or has begun to copy, but not the current ones. */
    private static void deleteOthers(Path own, Path current) throws IOException {
        // After a crash of the process, the switch may be visible but not durable.
        RealDisk.syncFolder(own);
        for (String record : List.of(NEXT, PREVIOUS)) {
            Path other = read(own.resolve(record));
            if (other != null && Files.isDirectory(other) && !Files.isSameFile(other, current)) {
                deleteSegments(other, !Files.isSameFile(other, own));
            }
            Files.deleteIfExists(own.resolve(record));
        }
    }

    private static void deleteSegments(Path folder, boolean withFolder) throws IOException {
        for (String name : RealDisk.namesIn(folder)) {
            if (contains(name) || (withFolder && (name.equals(LOCK) || name.equals(OWNER)))) {
                Files.delete(folder.resolve(name));
            }
        }
        RealDisk.syncFolder(folder);
        if (withFolder && RealDisk.namesIn(folder).isEmpty()) {
            Files.delete(folder);
        }
    }

    /** Records a path. The node's own folder is recorded as ".", so that a copy of it never names the original. */
    private static void write(Path own, String record, Path path) throws IOException {
        String text = (path.equals(own) ? "." : path.toString()) + "\n";
        PrivateFiles.write(own.resolve(record), text.getBytes(StandardCharsets.UTF_8));
        DurableFiles.syncFile(own.resolve(record));
        RealDisk.syncFolder(own);
    }

    /** Returns the path in a file; null if the file is absent or incomplete. */
    private static @Nullable Path read(Path record) throws IOException {
        String text = Files.exists(record) ? new String(Files.readAllBytes(record), StandardCharsets.UTF_8) : "";
        return text.length() > 1 && text.endsWith("\n") && text.indexOf(0) < 0
                ? record.resolveSibling(text.substring(0, text.length() - 1))
                : null;
    }
}
