package io.jangada;

import io.jangada.api.StateMachine;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.MemoryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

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
        Membership members = new Membership(
                first.voters(),
                first.learners(),
                first.outgoing(),
                first.promotions(),
                first.info(),
                identity(backup, first, owner));
        StoreSettings.Stores result = stores.open(owner, machine::lastApplied, opened);
        if (isEmpty(result)) {
            if (machine.lastApplied() != 0) {
                throw new IOException(
                        "Cannot start from " + backup + ": the state machine has data. Start it with empty storage");
            }
            try (InputStream in = Files.newInputStream(backup)) {
                PortableSnapshot source = PortableSnapshot.open(in);
                SnapshotMeta at = source.meta();
                source.storeIn(result.snapshots(), at.index(), at.term(), new MembershipAt(0, members));
            }
        }
        long stored = result.snapshots()
                .newest()
                .or(result.snapshots()::damaged)
                .map(snapshot -> snapshot.membership().membership().identity())
                .orElse(0L);
        if (stored != members.identity()) {
            throw new IOException("Cannot start from " + backup + ": " + folder.location()
                    + " has a group that has started from another state or with other"
                    + " members. Use an unused group id or an empty folder");
        }
        settings.membership = members;
        return result;
    }

    private static boolean isEmpty(StoreSettings.Stores stores) {
        LogState log = stores.log().recovered();
        return log.hardState().term() == 0
                && log.lastIndex() == 0
                && stores.snapshots().newest().isEmpty();
    }

    static long identity(Path backup, Membership members, StoreOwner owner) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            return FirstIdentity.of(PortableSnapshot.open(in).meta(), owner.group(), members.members());
        } catch (IOException e) {
            throw new IOException(FileErrors.explained("Cannot start from " + backup + ": " + e.getMessage(), e), e);
        }
    }
}
