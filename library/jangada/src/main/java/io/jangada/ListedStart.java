package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.LocalNode;
import io.jangada.node.bootstrap.InstanceSettings;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Gives a node with a {@link MemberList} its id, and each node the settings that it reports to other instances. */
final class ListedStart {
    private static final String MOVED = "MOVED-";

    private ListedStart() {}

    /**
     * Sets the id that the data folder has. A new folder gets a random one, and so is never taken for a lost member.
     */
    static void identify(
            MemberList list, NodeSettings settings, StoreSettings stores, PeerSettings endpoint, long random)
            throws IOException {
        if (!settings.addresses.isEmpty() || settings.membership != null) {
            throw new IllegalStateException(
                    "Cannot combine members() with self(), peer(), join() or membership(), or start a builder twice."
                            + " To name the address of this instance, use MemberList.self");
        }
        NodeId newId = NodeId.of(Math.max(1, random >>> 1));
        NodeId id = newId;
        Disk folder = stores.folder(new StoreOwner(endpoint.cluster, id, GroupId.FIRST));
        if (folder == null) {
            throw StoreSettings.missingFolder();
        } else if (folder.list().contains(FileNames.IDENTITY)) {
            DamagedFolder stored = new DamagedFolder(
                    folder, FolderIdentity.load(folder).owner().node());
            if (stored.isBegun()) {
                stored.setAside();
            } else {
                id = stored.member();
            }
        }
        String address = list.findSelf()
                .orElseThrow(() -> new IOException("Cannot start this instance: "
                        + (list.self == null ? "this machine" : list.self) + " is not in the list " + list.listed
                        + ". Correct the list, or set MemberList.self or jangada-group.self to an address in it"));
        settings.name(id, address);
        settings.membership = Membership.NONE;
        endpoint.identify(id, address);
        endpoint.listed = list.listed;
        settings.takeNewId = () -> {
            settings.addresses.clear();
            settings.name(newId, address);
            endpoint.identify(newId, address);
        };
    }

    /** Returns the settings and the files for the life cycle of a node. */
    static InstanceSetup setupOf(
            LocalNode.Ports ports,
            NodeSettings settings,
            @Nullable Path initialState,
            @Nullable Disk folder,
            Site site,
            StateMachine<?> machine)
            throws IOException {
        Map<NodeId, String> peers = new HashMap<>(settings.addresses);
        peers.replaceAll((node, address) -> PeerSettings.normalized(address));
        MemberList list = settings.list;
        Path backup = list == null ? null : initialState;
        InstanceSettings shown = new InstanceSettings(
                site.owner().cluster().value(),
                peers.getOrDefault(site.owner().node(), ""),
                list == null ? new TreeSet<>(peers.values()) : list.listed,
                list != null,
                list == null ? new TreeSet<>() : list.removed,
                settings.moved,
                backup == null
                        ? 0
                        : FirstIdentity.of(
                                InitialState.metaOf(backup), site.owner().group(), List.of()));
        if (folder != null) {
            checkMove(shown, new MarkFiles(folder));
        }
        if (list != null && folder != null) {
            checkOrigin(backup, ports, new FolderOrigin(folder, site.owner().group()));
        }
        return new InstanceSetup(
                shown,
                site instanceof HostSite,
                peers,
                text -> hostAndPort(text, shown.address(), site),
                list == null ? "" : recoveryOf(list, folder),
                backup == null
                        ? null
                        : (members, applier) -> CompletableFuture.supplyAsync(
                                        () -> store(backup, members, ports.snapshots()), site::runInBackground)
                                .thenApplyAsync(
                                        at -> InitialState.tested(backup, at, ports.snapshots(), folder, machine),
                                        applier),
                folder == null ? null : new MarkFiles(folder));
    }

    /**
     * Binds {@code membersMoved} to the address of the first start with it. A setting that stays in the configuration
     * would otherwise confirm each later copy of the folder.
     */
    private static void checkMove(InstanceSettings settings, MarkFiles files) throws IOException {
        String own =
                MOVED + Integer.toHexString(Addresses.key(settings.address()).hashCode());
        String stored = files.list().stream()
                .filter(name -> name.startsWith(MOVED))
                .findFirst()
                .orElse(null);
        if (stored == null && settings.moved()) {
            files.set(own, true);
        } else if (stored != null && !settings.moved()) {
            files.set(stored, false);
        } else if (stored != null && !stored.equals(own)) {
            throw new IOException("Cannot start at " + settings.address() + ": membersMoved is still set from a start"
                    + " at another address, so " + files.location() + " may be a copy. If the member has moved again,"
                    + " start it once without membersMoved (or jangada-group.moved), and then with it");
        }
    }

    /** An instance with any code founds no group, and this one matches no survivor. */
    private static String recoveryOf(MemberList list, @Nullable Disk folder) throws IOException {
        return list.recovery.isEmpty() && folder != null && DamagedFolder.existsIn(folder) ? "damaged" : list.recovery;
    }

    /** Only a new group reads the backup. So a folder with data accepts only the one with which it began. */
    private static void checkOrigin(@Nullable Path backup, LocalNode.Ports ports, FolderOrigin origin)
            throws IOException {
        SnapshotMeta stored =
                ports.snapshots().newest().or(ports.snapshots()::damaged).orElse(null);
        LogState log = ports.storage().recovered();
        if (stored == null && log.lastIndex() == 0) {
            origin.set(backup == null ? null : InitialState.metaOf(backup));
        } else if (backup != null) {
            SnapshotMeta given = InitialState.metaOf(backup);
            if (origin.isRecorded() ? origin.excludes(given) : beganWithout(given, stored, log)) {
                String folder = origin.folder().location();
                throw new IOException("Cannot start from " + backup + ": " + folder
                        + " has a group, and has started from another backup or from none. To keep the group, remove"
                        + " initialState. To use the backup, stop all instances and move their data folders away");
            } else if (!origin.isRecorded()) {
                origin.set(given);
            }
        }
    }

    /** Returns whether the data of a folder without a recorded origin proves that it began without this backup. */
    private static boolean beganWithout(SnapshotMeta given, @Nullable SnapshotMeta stored, LogState log) {
        if (log.firstIndex() == 1 && log.lastIndex() > 0) {
            return true;
        } else if (stored == null) {
            return false;
        } else if (stored.membership().index() == 0) {
            // A group at index 1 can come from a conversion that release 0.6.0 has written.
            return given.fingerprint() != stored.fingerprint()
                    || (stored.index() > 1 && given.index() > stored.index());
        }
        // A group is older than its own backups.
        long source = given.membership().membership().identity();
        return source != 0
                && FirstIdentity.continues(stored.membership().membership().identity(), source);
    }

    /** A member with several addresses can report any of them as its own. */
    private static String hostAndPort(String text, String own, Site site) {
        InetSocketAddress address = site.read(text);
        return address == null ? "" : site.hasOwnAlternative(text, own) ? own : PeerSettings.normalized(address);
    }

    private static SnapshotMeta store(Path backup, Membership members, SnapshotStore snapshots) {
        try (InputStream in = Files.newInputStream(backup)) {
            PortableSnapshot source = PortableSnapshot.open(in);
            return source.storeIn(
                    snapshots, source.meta().index(), source.meta().term(), new MembershipAt(0, members));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start from " + backup + ": " + e.getMessage(), e);
        }
    }
}
