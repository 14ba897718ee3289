package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.ReplicaIncarnation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Merges the memberships of all groups into one for the transport. Most groups have the same members, so the result
 * rarely changes. It has no group identity: a conflict in one group must not close the connections of all. Thread-safe.
 */
public final class HostMembers {
    private record Member(NodeId node, String address, long incarnation) {}

    private final Consumer<Map<NodeId, MemberInfo>> listener;
    private final Map<GroupId, List<Member>> byGroup = new HashMap<>();
    /** The number of groups with each member, with the newest member last. */
    private final Map<Member, Integer> counts = new LinkedHashMap<>();

    private Map<NodeId, MemberInfo> merged = Map.of();

    public HostMembers(Consumer<Map<NodeId, MemberInfo>> listener) {
        this.listener = listener;
    }

    synchronized void update(GroupId group, Membership membership) {
        List<Member> members = membership.members().stream()
                .map(node ->
                        new Member(node, membership.infoOf(node).address(), hostIncarnationOf(membership.infoOf(node))))
                .toList();
        members.forEach(member -> counts.merge(member, 1, Integer::sum));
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
        if (!next.equals(merged)) {
            merged = next;
            listener.accept(next);
        }
    }

    /** The transport compares the incarnations of hosts. Only a first replica shows that of its host. */
    private static long hostIncarnationOf(MemberInfo member) {
        return ReplicaIncarnation.hasReturned(member.incarnation()) ? 0 : member.incarnation();
    }
}
