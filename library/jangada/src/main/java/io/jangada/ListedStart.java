package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.spi.SnapshotStore;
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
        NodeId id = NodeId.of(Math.max(1, random >>> 1));
        Disk folder = stores.folder(new StoreOwner(endpoint.cluster, id, GroupId.FIRST));
        if (folder == null) {
            throw new IllegalStateException("The data folder is missing. Set it with directory(path)");
        } else if (folder.list().contains(FileNames.IDENTITY)) {
            id = FolderIdentity.load(folder).owner().node();
        }
        String address = list.findSelf()
                .orElseThrow(() -> new IOException("Cannot start this instance: "
                        + (list.self == null ? "this machine" : list.self) + " is not in the list " + list.listed
                        + ". Correct the list, or set MemberList.self or jangada-group.self to an address in it"));
        settings.name(id, address);
        settings.membership = Membership.NONE;
        endpoint.identify(id, address);
        endpoint.listed = list.listed;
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
        if (backup != null) {
            checkUnused(backup, ports);
        }
        return new InstanceSetup(
                shown,
                site instanceof HostSite,
                peers,
                text -> hostAndPort(text, shown.address(), site),
                list == null ? "" : list.recovery,
                backup == null
                        ? null
                        : (members, applier) -> CompletableFuture.supplyAsync(
                                        () -> store(backup, members, ports.snapshots()), site::runInBackground)
                                .thenApplyAsync(
                                        at -> InitialState.tested(backup, at, ports.snapshots(), folder, machine),
                                        applier),
                folder == null ? null : new MarkFiles(folder));
    }

    /** Only a new group reads the backup. So a second attempt with another file must not seem to succeed. */
    private static void checkUnused(Path backup, LocalNode.Ports ports) throws IOException {
        SnapshotMeta stored = ports.snapshots().newest().orElse(null);
        long lastIndex = ports.storage().recovered().lastIndex();
        if (stored != null && stored.membership().index() == 0) {
            SnapshotMeta given = InitialState.metaOf(backup);
            // A group at index 1 can come from a conversion that release 0.6.0 has written.
            boolean raised = stored.index() > 1 && given.index() > Math.max(stored.index(), lastIndex);
            if (raised || given.fingerprint() != stored.fingerprint()) {
                throw new IOException("Cannot start from " + backup
                        + ": the group in the data folder has started from another backup. To start again,"
                        + " stop all instances and move their data folders away. To keep the group, omit"
                        + " initialState");
            } else if (given.index() != stored.index() || given.term() != stored.term()) {
                InitialState.warnOfNoEffect(backup);
            }
        } else if (stored != null || lastIndex > 0) {
            InitialState.warnOfNoEffect(backup);
        }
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
