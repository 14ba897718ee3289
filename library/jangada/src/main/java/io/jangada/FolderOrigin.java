package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The initial state with which a data folder began, as the name of an empty file. It outlasts the first snapshot.
 * Folders of releases up to 0.7.0 lack it. A null backup stands for a start without an initial state.
 */
record FolderOrigin(Disk folder, GroupId group) {
    boolean isRecorded() throws IOException {
        return !names().isEmpty();
    }

    /** Returns whether the folder has recorded another origin than this backup. */
    boolean excludes(SnapshotMeta backup) throws IOException {
        return isRecorded() && !names().contains(nameOf(backup));
    }

    /** Replaces the origin durably. */
    void set(@Nullable SnapshotMeta backup) throws IOException {
        String name = nameOf(backup);
        MarkFiles files = new MarkFiles(folder);
        for (String other : names()) {
            if (!other.equals(name)) {
                files.set(other, false);
            }
        }
        files.set(name, true);
    }

    private String nameOf(@Nullable SnapshotMeta backup) {
        return FirstIdentity.originFile(backup == null ? 0 : FirstIdentity.origin(backup, group));
    }

    private List<String> names() throws IOException {
        return folder.list().stream()
                .filter(name -> name.startsWith(FirstIdentity.ORIGIN_PREFIX))
                .toList();
    }
}
