package io.jangada;

import io.jangada.api.StateMachine;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.internal.SnapshotCalls;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts a new group from a backup. The identity of the group is derived from the backup, so members that have started
 * from different states never exchange entries.
 */
final class InitialState {
    private InitialState() {}

    /** Opens the stores. Fills empty ones from the backup, and requires of others that an earlier start has done so. */
    static StoreSettings.Stores open(
            Path backup,
            NodeSettings settings,
            StoreSettings stores,
            StoreOwner owner,
            StateMachine<?> machine,
            Resources opened)
            throws IOException {
        Membership first = settings.initialMembership();
        Disk folder = stores.folder(owner);
        if (!first.isMember(owner.node())
                || stores.customLog != null
                || stores.customSnapshots != null
                || folder == null
                || folder instanceof MemoryDisk) {
            throw new IllegalStateException("Cannot use initialState() with join(), inMemory() or custom"
                    + " stores. Name the first members, and use a folder");
        }
        SnapshotMeta meta = metaOf(backup);
        Membership members = FirstIdentity.given(first, meta, owner.group());
        Resources files = new Resources();
        opened.add(files);
        StoreSettings.Stores result = stores.open(owner, machine::lastApplied, files);
        boolean unused = isUnused(result, folder);
        FolderOrigin origin = new FolderOrigin(folder, owner.group());
        if (unused && machine.lastApplied() == 0) {
            stores.beforeInitialState.run();
            if (deleteSnapshots(folder)) {
                files.close();
                result = stores.open(owner, machine::lastApplied, files);
            }
            fill(backup, members, result.snapshots(), folder, machine);
            origin.set(meta);
        } else if (!FirstIdentity.continues(identityIn(result.snapshots()), members.identity())) {
            // Release 0.6.0 converts each backup to index 1 and term 1, and a program can convert it at each start.
            SnapshotMeta atStart = new SnapshotMeta(1, 1, new MembershipAt(0, first), 0, meta.fingerprint());
            members = FirstIdentity.given(first, atStart, owner.group());
            if (origin.excludes(meta) || !FirstIdentity.continues(identityIn(result.snapshots()), members.identity())) {
                throw new IOException("Cannot start from " + backup + ": "
                        + (unused
                                ? "the state machine has data. Start it with empty storage"
                                : folder.location() + " has a group that has started from another state or with other"
                                        + " members. To keep the group, remove initialState. To use the backup, choose"
                                        + " an unused group id or an empty folder"));
            }
        }
        settings.membership = members;
        return result;
    }

    private static long identityIn(SnapshotStore snapshots) {
        return snapshots
                .newest()
                .or(snapshots::damaged)
                .map(snapshot -> snapshot.membership().membership().identity())
                .orElse(0L);
    }

    /** Returns whether the stores have at most the backup of a start that has ended before it stored the members. */
    private static boolean isUnused(StoreSettings.Stores stores, Disk folder) throws IOException {
        if (!stores.log().recovered().equals(LogState.EMPTY)
                || stores.snapshots().newestDamagedIndex() > 0) {
            return false;
        }
        MembershipAt stored =
                stores.snapshots().newest().map(SnapshotMeta::membership).orElse(null);
        return stored == null
                || (stored.index() == 0 && !stored.membership().equals(new MembersFile(folder).readOrNone()));
    }

    /** Stores the backup before the state machine gets it, so that a durable state is never ahead of the folder. */
    private static void fill(Path backup, Membership members, SnapshotStore store, Disk folder, StateMachine<?> machine)
            throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            PortableSnapshot source = PortableSnapshot.open(in);
            SnapshotMeta at = source.meta();
            restore(machine, store, source.storeIn(store, at.index(), at.term(), new MembershipAt(0, members)));
        } catch (IOException e) {
            throw undone(backup, folder, e);
        }
    }

    /** Returns a stored backup if the state machine accepts it, and otherwise deletes it. */
    static SnapshotMeta tested(
            Path backup, SnapshotMeta at, SnapshotStore store, @Nullable Disk folder, StateMachine<?> machine) {
        try {
            restore(machine, store, at);
            return at;
        } catch (IOException e) {
            throw new UncheckedIOException(folder == null ? e : undone(backup, folder, e));
        }
    }

    private static IOException undone(Path backup, Disk folder, IOException why) {
        Resources undo = new Resources();
        undo.add(() -> deleteSnapshots(folder));
        undo.closeAfter(why);
        return failure(backup, why);
    }

    private static void restore(StateMachine<?> machine, SnapshotStore store, SnapshotMeta at) throws IOException {
        try {
            SnapshotCalls.restore(machine, store, at);
        } catch (Throwable e) {
            throw new IOException(
                    "the state machine cannot restore the backup: " + e + ". Use a backup of this application", e);
        }
    }

    /** Deletes the snapshots before their parts, so that a crash leaves no damaged one. Returns whether any existed. */
    private static boolean deleteSnapshots(Disk folder) throws IOException {
        List<String> before = folder.list();
        boolean found = false;
        for (String kind : List.of("[0-9a-f-]{50}[.]snapshot|incoming(-part)?[.]tmp", "[0-9a-f]{64}[.]part")) {
            for (String name :
                    before.stream().filter(each -> each.matches(kind)).toList()) {
                folder.delete(name);
                found = true;
            }
            folder.sync();
        }
        return found;
    }

    static SnapshotMeta metaOf(Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            return PortableSnapshot.open(in).meta();
        } catch (IOException e) {
            throw failure(backup, e);
        }
    }

    private static IOException failure(Path backup, IOException e) {
        return new IOException(FileErrors.explained("Cannot start from " + backup + ": " + e.getMessage(), e), e);
    }
}
