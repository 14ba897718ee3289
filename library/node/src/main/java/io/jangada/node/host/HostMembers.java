package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.SafeText;
import io.jangada.api.spi.Transport;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the memberships of all groups into one for the transport. Most groups have the same members, so the result
 * rarely changes. It has no group identity: a conflict in one group must not close the connections of all. Thread-safe.
 */
public final class HostMembers {
    private static final Logger LOG = LoggerFactory.getLogger(HostMembers.class);

    private record Member(NodeId node, String address, long incarnation) {}

    private final Transport transport;
    private final Consumer<Set<NodeId>> listener;
    private final Map<GroupId, List<Member>> byGroup = new HashMap<>();
    /** The number of groups with each member, with the newest member last. */
    private final Map<Member, Integer> counts = new LinkedHashMap<>();

    private Map<NodeId, MemberInfo> merged = Map.of();

    /** The addresses that differ from the merged ones. The transport gets each map as the members of another group. */
    private List<Map<NodeId, MemberInfo>> others = List.of();

    public HostMembers(Transport transport, Consumer<Set<NodeId>> listener) {
        this.transport = transport;
        this.listener = listener;
    }

    synchronized void update(GroupId group, Membership membership) {
        List<Member> members = membership.members().stream()
                .map(node ->
                        new Member(node, membership.infoOf(node).address(), hostIncarnationOf(membership.infoOf(node))))
                .toList();
        if (members.equals(byGroup.get(group))) {
            return;
        }
        members.forEach(member -> add(group, member));
        List<Member> previous = members.isEmpty() ? byGroup.remove(group) : byGroup.put(group, members);
        if (previous != null) {
            previous.forEach(member -> counts.merge(member, -1, Integer::sum));
            counts.values().removeIf(count -> count == 0);
        }
        Map<NodeId, MemberInfo> next = new HashMap<>();
        for (Member member : counts.keySet()) {
            MemberInfo known = next.getOrDefault(member.node(), MemberInfo.UNKNOWN);
            next.put(
                    member.node(),
                    MemberInfo.at(member.address().isEmpty() ? known.address() : member.address())
                            .withIncarnation(known.incarnation() == 0 ? member.incarnation() : known.incarnation()));
        }
        List<Map<NodeId, MemberInfo>> nextOthers = otherAddresses(next);
        if (!next.equals(merged) || !nextOthers.equals(others)) {
            for (int i = 0; i < Math.max(others.size(), nextOthers.size()); i++) {
                transport.members(
                        new GroupId(-1L - i),
                        i < nextOthers.size() ? Membership.ofVoters(nextOthers.get(i)) : Membership.NONE);
            }
            others = nextOthers;
            merged = next;
            transport.members(HostHeartbeats.GROUP, Membership.ofVoters(next));
            listener.accept(next.keySet());
        }
    }

    /** Returns a membership with the addresses that this host uses already, because the given ones can be old. */
    synchronized Membership withKnownAddresses(Membership old) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(old.info());
        info.replaceAll((node, given) -> merged.getOrDefault(node, given));
        return new Membership(old.voters(), old.learners(), old.outgoing(), old.promotions(), info, old.identity());
    }

    private void add(GroupId group, Member member) {
        String known = merged.getOrDefault(member.node(), MemberInfo.UNKNOWN).address();
        boolean isNew = counts.merge(member, 1, Integer::sum) == 1;
        if (isNew && byGroup.size() > (byGroup.containsKey(group) ? 1 : 0) && differs(member.address(), known)) {
            LOG.warn(
                    "group {} has the address '{}' for host {}, but another group has '{}'. All groups use the one"
                            + " that answers. Correct the other one with MembershipStep.Describe",
                    group,
                    SafeText.escape(member.address()),
                    member.node(),
                    SafeText.escape(known));
        }
    }

    private static boolean differs(String address, String other) {
        return !address.isEmpty() && !other.isEmpty() && !Addresses.same(address, other);
    }

    private List<Map<NodeId, MemberInfo>> otherAddresses(Map<NodeId, MemberInfo> newest) {
        List<Map<NodeId, MemberInfo>> all = new ArrayList<>();
        for (Member member : counts.keySet()) {
            if (differs(
                    member.address(),
                    newest.getOrDefault(member.node(), MemberInfo.UNKNOWN).address())) {
                if (all.stream().allMatch(addresses -> addresses.containsKey(member.node()))) {
                    all.add(new HashMap<>());
                }
                all.stream()
                        .filter(addresses -> !addresses.containsKey(member.node()))
                        .findFirst()
                        .orElseThrow()
                        .put(member.node(), MemberInfo.at(member.address()));
            }
        }
        return all;
    }

    /** The transport compares the incarnations of hosts. Only a first replica shows that of its host. */
    private static long hostIncarnationOf(MemberInfo member) {
        return ReplicaIncarnation.hasReturned(member.incarnation()) ? 0 : member.incarnation();
    }
}
