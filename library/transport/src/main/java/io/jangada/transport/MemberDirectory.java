package io.jangada.transport;

import io.jangada.api.GroupId;
import io.jangada.api.internal.SafeText;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.wire.Announcement;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other members of all groups, with their addresses and incarnations. While no group has a membership, these are
 * the configured peers. Thread-safe.
 */
final class MemberDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDirectory.class);

    /**
     * The values of one member in all memberships.
     *
     * @param address null if it is unknown
     * @param text the address text in the latest membership that has one, or ""
     * @param incarnations more than one if the groups disagree
     * @param others the addresses in other memberships, if the groups disagree
     */
    private record Member(
            @Nullable InetSocketAddress address, String text, Set<Long> incarnations, List<InetSocketAddress> others) {}

    private final TransportConfig config;
    private final LogThrottle throttle;

    /** The memberships, with the latest change last. */
    private final Map<GroupId, Membership> byGroup = new LinkedHashMap<>();

    /** The address for the next attempt to connect to each member. */
    private final Map<NodeId, InetSocketAddress> next = new HashMap<>();

    /** The latest address at which each member has accepted a connection. */
    private final Map<NodeId, InetSocketAddress> reached = new HashMap<>();

    /** The address in the latest greeting of each member. */
    private final Map<NodeId, InetSocketAddress> announced = new HashMap<>();

    private volatile Map<NodeId, Member> members;
    private volatile Announcement announcement = Announcement.ofThisVersion(Map.of());

    MemberDirectory(TransportConfig config, LogThrottle throttle) {
        this.config = config;
        this.throttle = throttle;
        this.members = configured();
    }

    private Map<NodeId, Member> configured() {
        Map<NodeId, Member> all = new HashMap<>();
        config.peers().forEach((node, address) -> all.put(node, new Member(address, "", Set.of(), List.of())));
        all.remove(config.self());
        return Map.copyOf(all);
    }

    synchronized void update(GroupId group, Membership membership) {
        byGroup.remove(group);
        if (!membership.isNone()) {
            byGroup.put(group, membership);
        }
        Map<GroupId, Long> identified = new HashMap<>();
        byGroup.forEach((known, latest) -> identified.put(known, latest.identity()));
        identified.values().removeIf(identity -> identity == 0);
        announcement = Announcement.ofThisVersion(identified);
        if (byGroup.isEmpty()) {
            members = configured();
            return;
        }
        Map<NodeId, Member> all = new HashMap<>();
        for (Membership known : byGroup.values()) {
            for (NodeId node : known.members()) {
                all.put(node, merged(node, all.get(node), known.infoOf(node)));
            }
        }
        all.remove(config.self());
        members = Map.copyOf(all);
        Stream.of(next, reached, announced)
                .forEach(addresses -> addresses.keySet().retainAll(all.keySet()));
    }

    private Member merged(NodeId node, @Nullable Member previous, MemberInfo info) {
        InetSocketAddress address = read(node, info.address());
        if (address == null) {
            address = previous == null ? config.peers().get(node) : previous.address();
        }
        Set<Long> incarnations = new HashSet<>(previous == null ? Set.of() : previous.incarnations());
        if (info.incarnation() != 0) {
            incarnations.add(info.incarnation());
        }
        String text = info.address().isEmpty() && previous != null ? previous.text() : info.address();
        List<InetSocketAddress> others = new ArrayList<>(previous == null ? List.of() : previous.others());
        if (previous != null && previous.address() != null && !previous.text().equals(text)) {
            others.add(previous.address());
        }
        return new Member(address, text, Set.copyOf(incarnations), List.copyOf(others));
    }

    private @Nullable InetSocketAddress read(NodeId node, String text) {
        if (text.isEmpty()) {
            return null;
        }
        InetSocketAddress address;
        try {
            address = config.addresses().read(text);
        } catch (Exception e) {
            logUnreadable(node, text, ": " + TransportContext.describe(e));
            return null;
        }
        if (address == null || !AddressText.isDialable(address)) {
            logUnreadable(node, text, "");
            return null;
        }
        return address;
    }

    private void logUnreadable(NodeId node, String text, String why) {
        throttle.log(
                "address " + node + " " + text,
                1,
                suffix -> LOG.warn(
                        "cannot read the address of node {} in the membership, '{}'{}; change the address in the"
                                + " membership, or add the node to the peers in the configuration of this node{}",
                        node,
                        SafeText.escape(text),
                        SafeText.escape(why),
                        suffix));
    }

    Set<NodeId> members() {
        return members.keySet();
    }

    boolean isMember(NodeId node) {
        return members.containsKey(node);
    }

    /** Returns the address from the memberships or the configuration, or null if neither has one. */
    @Nullable
    InetSocketAddress addressOf(NodeId node) {
        Member member = members.get(node);
        InetSocketAddress address = member == null ? null : member.address();
        return address == null ? config.peers().get(node) : address;
    }

    /** Returns the further addresses of a member in the memberships. */
    List<InetSocketAddress> alternativesOf(NodeId node) {
        Member member = members.get(node);
        if (member == null || member.text().isEmpty()) {
            return List.of();
        }
        List<InetSocketAddress> all = new ArrayList<>(member.others());
        try {
            all.addAll(0, config.addresses().readAlternatives(member.text()));
        } catch (Exception e) {
            logUnreadable(node, member.text(), ": " + TransportContext.describe(e));
        }
        return all;
    }

    /**
     * Returns the addresses to try in turn, because a membership can be wrong or outdated. The address in a greeting
     * counts only if an incarnation can prove that the member itself answers there.
     */
    synchronized List<InetSocketAddress> candidatesOf(NodeId node, InetSocketAddress first) {
        Member member = members.get(node);
        List<InetSocketAddress> all = new ArrayList<>(List.of(first));
        all.add(reached.getOrDefault(node, first));
        all.addAll(alternativesOf(node));
        if (member != null && !member.incarnations().isEmpty()) {
            all.add(announced.getOrDefault(node, first));
        }
        List<InetSocketAddress> distinct = new ArrayList<>();
        for (InetSocketAddress address : all) {
            if (positionOf(address, distinct) < 0) {
                distinct.add(address);
            }
        }
        return distinct;
    }

    private static int positionOf(InetSocketAddress address, List<InetSocketAddress> list) {
        return IntStream.range(0, list.size())
                .filter(position -> AddressText.same(list.get(position), address))
                .findFirst()
                .orElse(-1);
    }

    /** Returns the address for the next attempt to connect: the first one, or another candidate after failures. */
    synchronized InetSocketAddress addressToDial(NodeId node, InetSocketAddress first) {
        List<InetSocketAddress> candidates = candidatesOf(node, first);
        return candidates.get(Math.max(0, positionOf(next.getOrDefault(node, first), candidates)));
    }

    /** Selects the next address of a member, unless another failure has already replaced this one. */
    synchronized void dialFailed(NodeId node, InetSocketAddress first, InetSocketAddress failed) {
        if (isMember(node) && AddressText.same(addressToDial(node, first), failed)) {
            List<InetSocketAddress> candidates = candidatesOf(node, first);
            next.put(node, candidates.get((positionOf(failed, candidates) + 1) % candidates.size()));
        }
    }

    /** Records that a member has accepted a connection at this address. */
    synchronized void dialSucceeded(NodeId node, InetSocketAddress address) {
        if (isMember(node)) {
            reached.put(node, address);
            next.put(node, address);
        }
    }

    /** Lets the next attempt use the address that the memberships have just given to a member. */
    synchronized void moved(NodeId node) {
        next.remove(node);
    }

    /** Records the address in the greeting of a member. */
    synchronized void greeted(NodeId node, InetSocketAddress address) {
        if (isMember(node)) {
            announced.put(node, address);
        }
    }

    /** Returns the address text of a member in the memberships, or "" if there is none. */
    String textOf(NodeId node) {
        Member member = members.get(node);
        return member == null ? "" : member.text();
    }

    /** Returns the features of this version, and the identities of the groups that have one. */
    Announcement announcement() {
        return announcement;
    }

    /**
     * Returns the reason why a peer with these identities cannot be in the same group as this node, or null if it can.
     */
    @Nullable
    String groupMismatch(NodeId peer, Announcement theirs) {
        for (Map.Entry<GroupId, Long> own : announcement.identities().entrySet()) {
            Long other = theirs.identities().get(own.getKey());
            // After a recovery, the core decides, because a remaining member can still have the previous identity.
            if (other != null && !GroupRelation.between(own.getValue(), other).isRelated()) {
                return "node " + peer + " and node " + config.self() + " belong to different groups ("
                        + Long.toHexString(other) + " and " + Long.toHexString(own.getValue())
                        + "), because one of them was started alone or with other peers. Stop the node that should"
                        + " join the other group, move its data folder away, and start it with an empty one";
            }
        }
        return null;
    }

    /** Returns the reason why a node with this incarnation cannot be the member with this id, or null if it can. */
    @Nullable
    String incarnationMismatch(NodeId node, long incarnation) {
        Member member = members.get(node);
        if (incarnation == 0 || member == null) {
            return null;
        }
        for (long known : member.incarnations()) {
            if (known != incarnation) {
                return "node " + node + " has incarnation " + Long.toHexString(incarnation)
                        + ", but the membership contains incarnation " + Long.toHexString(known)
                        + ": the data folder of this member was wiped or replaced. Replace the member by a new one";
            }
        }
        return null;
    }
}
