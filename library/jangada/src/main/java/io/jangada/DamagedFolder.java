package io.jangada;

import io.jangada.api.internal.SnapshotCalls;
import io.jangada.core.model.NodeId;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Renames the files of a listed member whose log cannot be opened, so that the instance joins as a new member. The
 * files stay in the folder, which can be a mount point. An empty file with their prefix records the decision first, so
 * no start opens a part of them.
 */
record DamagedFolder(Disk folder, NodeId member) {
    private static final Pattern MARK = Pattern.compile("[A-Z_]+(-\\w+)*");

    /** Returns whether a folder has the files of a previous member. Its instance does not count as a new one. */
    static boolean existsIn(Disk folder) throws IOException {
        return folder.list().stream().anyMatch(name -> name.startsWith(FileNames.DAMAGED));
    }

    String prefix() {
        return FileNames.DAMAGED + member + "-";
    }

    /** Returns whether a crash has interrupted {@link #setAside}. */
    boolean isBegun() throws IOException {
        return folder.list().contains(prefix());
    }

    /** Returns false if the folder has files of the application, which may belong to the state of the member. */
    boolean hasOnlyOwnFiles() throws IOException {
        return FileNames.foreignIn(folder.list()).stream()
                .allMatch(name -> MARK.matcher(name).matches());
    }

    void setAside() throws IOException {
        Closeable lock = folder.lock(FileNames.LOCK);
        try (lock) {
            new MarkFiles(folder).set(prefix(), true);
            for (String name : folder.list()) {
                if (!List.of(FileNames.LOCK, FileNames.IDENTITY, "lost+found").contains(name)
                        && !name.startsWith(FileNames.DAMAGED)
                        && !SnapshotCalls.isWorkFolder(name)) {
                    folder.rename(name, prefix() + name);
                }
            }
            folder.sync();
            folder.rename(FileNames.IDENTITY, prefix() + FileNames.IDENTITY);
            folder.sync();
        }
    }
}
