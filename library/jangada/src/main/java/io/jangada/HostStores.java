package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The data of the groups of a host: their shared log, and a folder for the snapshots of each. */
record HostStores(SharedLog log, HostEnvironment environment) {
    /**
     * Deletes the folder of a group, and then removes the group from the log. So a removed group that is still in the
     * log shows an unfinished deletion. Does nothing for data that does not exist.
     */
    void delete(GroupId group) throws IOException {
        environment.delete(group);
        log.remove(group);
    }

    /**
     * Deletes what a failed removal, or a failed return, has left of these removed groups. Any other data in their
     * folders comes from an operator, and stays.
     *
     * @return whether anything was left
     */
    boolean finishRemovals(List<GroupId> removed) throws IOException {
        Set<GroupId> inLog = Set.copyOf(log.groups());
        List<GroupId> unfinished = removed.stream().filter(inLog::contains).toList();
        for (GroupId group : unfinished) {
            if (environment.open(group).list().contains("IDENTITY")) {
                log.remove(group); // The folder has a log of its own, so this host has not written it.
            } else {
                delete(group);
            }
        }
        return !unfinished.isEmpty();
    }

    /**
     * Returns whether the data of a closed replica proves that it is a first member without a vote or an entry. No peer
     * relies on such a replica.
     */
    boolean isUnused(GroupId group, GroupCatalog catalog) {
        try {
            Disk folder = environment.open(group);
            try (SharedLogView view = log.open(group, folder);
                    SnapshotFiles snapshots = SnapshotFiles.open(view, SnapshotOptions.DEFAULT, Long.MAX_VALUE)) {
                MembersFile file = new MembersFile(folder);
                Membership listed = catalog.firstMembersOf(group);
                Membership first = listed == null || file.exists() ? file.readOrNone() : listed;
                Optional<SnapshotMeta> backup = snapshots
                        .newest()
                        .filter(newest -> FirstIdentity.of(newest, group, first.members()) == first.identity());
                LogState state = view.recovered();
                return view.incarnation() == catalog.logIncarnation(group)
                        && !first.isNone()
                        && state.promised().isNothing()
                        && state.hardState().votedFor().isNone()
                        && state.hardState().term()
                                <= backup.map(SnapshotMeta::term).orElse(0L)
                        && state.lastIndex() <= backup.map(SnapshotMeta::index).orElse(0L);
            }
        } catch (IOException e) {
            return false; // Unreadable data proves nothing, and must not prevent its removal.
        }
    }

    /** Prepares the folder of a removed group for a new replica, or refuses if it has data. */
    void prepareReturn(GroupId group) throws IOException {
        finishRemovals(List.of(group));
        Disk folder = environment.open(group);
        if (folder.list().stream().anyMatch(name -> !name.startsWith("MEMBERS"))) {
            throw new IOException("Cannot start group " + group + ": it was removed from this host, but "
                    + folder.location() + " contains data. Move that folder away. To start a group from it, give it"
                    + " the name of an unused group id");
        }
        environment.delete(group);
    }
}
