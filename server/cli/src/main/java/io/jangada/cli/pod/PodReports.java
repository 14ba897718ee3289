package io.jangada.cli.pod;

import io.jangada.core.membership.Lineage;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.Member;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.InstanceSettings;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Describes pods for the rules of the library. A server needs the id of its cluster before it can run a node, so a pod
 * gets the facts from {@link EmptyPodPort} and {@link RunningCluster}. The names of the pods stand for their addresses.
 */
record PodReports(PodName self, int replicas) {
    List<PodName> pods() {
        return IntStream.range(0, replicas)
                .mapToObj(ordinal -> new PodName(self.set(), ordinal))
                .toList();
    }

    InstanceReport ofEmpty(PodName pod) {
        return report(pod.toString(), NodeId.of(pod.ordinal() + 1L), Membership.NONE);
    }

    /** A quorum has confirmed the members, and each server forwards changes. So each counts as the leader. */
    List<InstanceReport> ofOtherMembers(RunningCluster cluster) {
        Map<NodeId, MemberInfo> members = new TreeMap<>();
        for (Member member : cluster.members()) {
            members.put(NodeId.of(member.getID()), MemberInfo.at(member.getName()));
        }
        return members.entrySet().stream()
                .map(member -> report(member.getValue().address(), member.getKey(), Membership.ofVoters(members)))
                .filter(report -> !report.address().equals(self.toString()))
                .toList();
    }

    private InstanceReport report(String name, NodeId id, Membership members) {
        SortedSet<String> all =
                new TreeSet<>(pods().stream().map(PodName::toString).toList());
        HistoryNotice.Stage stage = members.isNone() ? HistoryNotice.Stage.EMPTY : HistoryNotice.Stage.STARTED;
        return new InstanceReport(
                new InstanceSettings(0, name, all, true, new TreeSet<>(), false, 0),
                id,
                0,
                new Lineage(stage, new MembershipAt(0, members)),
                members.isNone() ? NodeId.NONE : id,
                0,
                0,
                0,
                InstanceReport.NO_REQUEST,
                0,
                false,
                0);
    }
}
