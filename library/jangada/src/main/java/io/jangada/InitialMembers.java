package io.jangada;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.internal.Addresses;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the initial membership of a node, which is in force until its log has a membership.
 *
 * <p>The first start stores it, because a restart with fewer peers could otherwise found a second group. Later starts
 * can correct addresses. Until the node has a term, they can also add peers, or replace the members explicitly with
 * {@code membership()} or {@code join()}.
 */
final class InitialMembers {
    private static final Logger LOG = LoggerFactory.getLogger(Jangada.class);

    private final NodeSettings settings;
    private final StoreSettings.Stores stores;
    private final Site site;
    private final NodeId self;

    InitialMembers(NodeSettings settings, StoreSettings.Stores stores, Site site) {
        this.settings = settings;
        this.stores = stores;
        this.site = site;
        this.self = site.owner().node();
    }

    /**
     * Returns the initial membership, and stores it if it is new. A host then lists the group.
     *
     * @throws IllegalStateException if the node has run before, but neither its data nor its settings name the members
     */
    Membership resolve() throws IOException {
        boolean hasRun = site instanceof HostSite hosted && hosted.hasRunWith(stores.log());
        Disk folder = stores.folder();
        MembersFile file = folder == null ? null : new MembersFile(folder);
        boolean exists = file != null && file.exists();
        GroupCatalog catalog = site instanceof HostSite hosted ? hosted.host().catalog() : null;
        Membership listed =
                catalog == null ? null : catalog.firstMembersOf(site.owner().group());
        Membership stored = file != null && exists ? read(file, listed != null) : listed;
        Membership initial = stored == null ? configured(hasRun || exists) : corrected(stored);
        // The listing of a group needs no further sync. A file has priority, because older releases write only that.
        boolean lists = catalog != null && !exists && initial != null && GroupCatalog.canList(initial);
        if (!lists && file != null && initial != null && !initial.equals(stored)) {
            file.write(initial);
        }
        if (catalog != null) {
            catalog.admit(site.owner().group(), stores.log().incarnation(), lists ? initial : null);
        }
        return initial == null ? Membership.NONE : initial;
    }

    private @Nullable Membership read(MembersFile file, boolean replacesListed) throws IOException {
        Membership stored = file.read();
        if (stored == null) {
            LOG.warn(
                    inGroup("The file {} in {} is damaged. The node uses the members in its log or its settings"),
                    MembersFile.NAME,
                    file.folder().location());
        } else if (replacesListed || inLog().isNone()) {
            file.folder().sync(); // a killed process may have renamed the file without a sync
        }
        return stored;
    }

    /** Returns the members of the settings, or null if only the log can name them. */
    private @Nullable Membership configured(boolean hasRun) {
        if (!settings.namesMembers()) {
            Membership logged = inLog();
            if (logged.isNone()) {
                requireFirstStart(hasRun);
            } else if (!logged.members().equals(List.of(self))) {
                // If a leader truncates the logged membership, this node must not become the only voter.
                return null;
            }
        }
        return settings.initialMembership();
    }

    static boolean hasState(LogState log) {
        return log.hardState().term() > 0 || log.lastIndex() > 0;
    }

    private Membership inLog() {
        List<MembershipAt> logged = stores.log().recovered().memberships();
        return logged.isEmpty()
                ? stores.snapshots()
                        .newest()
                        .or(stores.snapshots()::damaged)
                        .map(SnapshotMeta::membership)
                        .map(MembershipAt::membership)
                        .orElse(Membership.NONE)
                : logged.get(logged.size() - 1).membership();
    }

    /** Settings without peers found a group of one node. That is wrong for a node that was created with peers. */
    private void requireFirstStart(boolean hasRun) {
        HardState state = stores.log().recovered().hardState();
        boolean hadPeers = state.term() > 0 && !state.votedFor().equals(self);
        if (hadPeers || hasRun) {
            throw new IllegalStateException("Cannot start node " + self + " of group "
                    + site.owner().group()
                    + " without peers: it has run before, but its data does not name the members, so it could found a"
                    + " second group. Call peer() or join() as at its first start. If it is the only member, call"
                    + " membership(Membership.ofVoters(id))");
        }
    }

    private Membership corrected(Membership stored) {
        Membership configured = settings.initialMembership();
        boolean explicit = settings.membership != null;
        if (!explicit && !settings.moved) {
            refuseIgnoredAddresses(stored);
        }
        if (explicit && hasSameRoles(configured, stored)) {
            return configured;
        }
        if (hasState(stores.log().recovered()) || !(explicit || addsPeers(configured, stored))) {
            return explicit ? stored : withConfiguredAddresses(stored);
        }
        LOG.warn(
                "Node {} of group {} was created with {}, and has not voted yet. It uses {} of its settings",
                self,
                site.owner().group(),
                describe(stored),
                describe(configured));
        return configured;
    }

    /**
     * An address that an earlier start had stays accepted, because the group can have changed it since. A node that has
     * moved itself waits for a confirmation instead.
     */
    private void refuseIgnoredAddresses(Membership stored) {
        Membership logged = inLog();
        Map<NodeId, String> others = otherAddresses(logged);
        others.forEach((node, address) -> {
            if (!others.containsKey(self) && otherAddresses(stored).containsKey(node)) {
                throw new IllegalStateException("Cannot start node " + self + " of group "
                        + site.owner().group() + ": peer() has the new address " + address + " for node " + node
                        + ", but the group has " + logged.infoOf(node).address()
                        + ". If that node has moved, set membersMoved(true). Otherwise correct the address");
            }
        });
    }

    private static boolean addsPeers(Membership configured, Membership stored) {
        List<NodeId> nodes = configured.members();
        return !stored.isNone() && nodes.size() > stored.members().size() && nodes.containsAll(stored.members());
    }

    private static boolean hasSameRoles(Membership one, Membership other) {
        return one.voters().equals(other.voters()) && one.learners().equals(other.learners());
    }

    private Membership withConfiguredAddresses(Membership stored) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(stored.info());
        otherAddresses(stored).forEach((node, address) -> {
            MemberInfo known = stored.infoOf(node);
            info.put(node, new MemberInfo(address, known.priority(), known.incarnation()));
        });
        return new Membership(
                stored.voters(), stored.learners(), stored.outgoing(), stored.promotions(), info, stored.identity());
    }

    /** Returns the addresses of {@code self()} and {@code peer()} that contradict the membership. */
    private Map<NodeId, String> otherAddresses(Membership membership) {
        Map<NodeId, String> others = new TreeMap<>();
        settings.members().forEach((node, configured) -> {
            String known = membership.infoOf(node).address();
            InetSocketAddress address = known.equals(configured.address()) ? null : site.read(configured.address());
            InetSocketAddress stored = address == null ? null : site.read(known);
            if (!known.isEmpty()
                    && address != null
                    && (stored == null
                            || !Addresses.same(PeerSettings.normalized(address), PeerSettings.normalized(stored)))) {
                others.put(node, configured.address());
            }
        });
        return others;
    }

    /** Logs the settings that have no effect, because the data of the node has another membership. */
    void warnOfIgnoredSettings(MembershipAt inForce) {
        Membership current = inForce.membership();
        Membership explicit = settings.membership;
        if (explicit != null) {
            // These settings are only for the first start, so they may differ after the group has changed.
            if (inForce.index() == 0 && inLog().isNone() && !hasSameRoles(explicit, current)) {
                warnOfOtherMembers(current, "the settings have " + describe(explicit), inForce);
            }
            return;
        }
        boolean sameNodes = new TreeSet<>(current.members()).equals(settings.addresses.keySet());
        // A host restarts its groups without peers.
        if (!sameNodes && (settings.namesMembers() || site instanceof OwnSite)) {
            warnOfOtherMembers(
                    current, "self() and peer() name " + new TreeSet<>(settings.addresses.keySet()), inForce);
        }
        if (settings.moved) {
            return;
        }
        otherAddresses(current)
                .forEach((node, address) -> LOG.warn(
                        "Group {} has the address {} for node {}, but the settings have {}. The node uses the address"
                                + " of the group. Call changeMembership with MembershipStep.Describe to change it,"
                                + " or set membersMoved(true)",
                        site.owner().group(),
                        current.infoOf(node).address(),
                        node,
                        address));
    }

    private void warnOfOtherMembers(Membership current, String configured, MembershipAt inForce) {
        LOG.warn(
                "The data folder of group {} has {}, but {}. The node uses the members of the folder. {}",
                site.owner().group(),
                describe(current),
                configured,
                inForce.index() > 0
                        ? "Call changeMembership to change them"
                        : "If the first start was wrong and the node has not voted yet, correct it with membership()");
    }

    private static String describe(Membership membership) {
        return membership.isNone() ? "no members (join)" : "the members " + membership.members();
    }
}
