package io.jangada.api.internal;

import io.jangada.api.spi.DiskFullException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Names the cause and the remedy of a failed file operation. Java's message is often only the path. */
public final class FileErrors {
    private static final String NO_FOLDER = "A part of the path is a file, not a folder. Correct the path";
    private static final String FULL = "The disk is full. Free some space, or use a larger disk";

    /** By the texts of the system, which native libraries pass on too. */
    private static final Map<String, String> REMEDIES = Map.of(
            "No space left on device",
            FULL,
            "Disk quota exceeded",
            FULL,
            "not enough space on the disk",
            FULL,
            "being used by another process",
            "Close that program, or exclude the folder from virus scans",
            "Read-only file system",
            "Mount it for writing; under systemd, add the folder to ReadWritePaths",
            "Too many open files",
            "Raise the limit of open files (ulimit -n, or LimitNOFILE under systemd)",
            "Not a directory",
            NO_FOLDER,
            "Is a directory",
            "Name a file instead of the folder",
            "Input/output error",
            "Check the disk and the log of the kernel");

    private FileErrors() {}

    /** Returns the message, followed by the remedy for the failure or one of its causes if it lacks that. */
    public static String explained(String message, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String remedy = remedyOf(cause);
            if (!remedy.isEmpty()) {
                return message.contains(remedy) ? message : withoutEnd(message, cause) + ". " + remedy;
            }
        }
        return message;
    }

    /** Returns whether this failure or one of its causes reports a full disk or an exceeded quota. */
    public static boolean isDiskFull(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
            if (cause instanceof DiskFullException
                    || REMEDIES.entrySet().stream()
                            .anyMatch(known -> known.getValue().equals(FULL)
                                    && text.contains(known.getKey().toLowerCase(Locale.ROOT)))) {
                return true;
            }
        }
        return false;
    }

    /** Removes the final period, and Java's text for a denied file, which the remedy repeats. */
    private static String withoutEnd(String message, Throwable cause) {
        if (cause instanceof AccessDeniedException denied && denied.getReason() == null) {
            for (String end : List.of(": " + cause, ": " + cause.getMessage())) {
                if (message.endsWith(end)) {
                    return message.substring(0, message.length() - end.length());
                }
            }
        }
        return message.replaceFirst("\\.$", "");
    }

    private static String remedyOf(Throwable failure) {
        if (failure instanceof AccessDeniedException denied && denied.getFile() != null) {
            return denied(denied.getFile());
        }
        if (failure instanceof NoSuchFileException) {
            return "The file or its folder does not exist. Correct the path, or create it";
        }
        if (failure instanceof NotDirectoryException
                || (failure instanceof FileAlreadyExistsException exists && isNoFolder(exists))) {
            return NO_FOLDER;
        }
        String text = String.valueOf(failure.getMessage());
        return REMEDIES.entrySet().stream()
                .filter(known -> text.contains(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    private static boolean isNoFolder(FileSystemException failure) {
        return failure.getFile() != null && !Files.isDirectory(Path.of(failure.getFile()));
    }

    /** Names the file, or else the innermost folder of its path that this user can see. */
    private static String denied(String file) {
        String user = user();
        try {
            Path seen = nearestExisting(Path.of(file));
            if (DurableFiles.WINDOWS) {
                return "The user " + user + " lacks the permission for " + seen
                        + ". Close the programs that use it, remove its read-only attribute, or grant access (icacls)";
            }
            String owner = Files.getOwner(seen).getName();
            return "The user " + user + " lacks the permission for " + seen
                    + (owner.equals(user)
                            ? ". Allow it with chmod u+rwX"
                            : ", which belongs to " + owner + ". Run the command as that user, or choose another path,"
                                    + " or give this user the permission (chown, chmod)");
        } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
            return "The user " + user + " lacks the permission. Change the owner or the permissions (chown, chmod)";
        }
    }

    static Path nearestExisting(Path path) {
        Path seen = path.toAbsolutePath();
        while (!Files.exists(seen) && seen.getParent() != null) {
            seen = seen.getParent();
        }
        return seen;
    }

    /** Returns the name of the user of this process, or the number of a user without a name, as in a container. */
    public static String user() {
        String name = System.getProperty("user.name");
        try {
            return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
        } catch (IOException e) {
            return "USER_ID";
        }
    }
}
