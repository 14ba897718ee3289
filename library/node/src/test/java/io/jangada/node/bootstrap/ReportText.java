package io.jangada.node.bootstrap;

import io.jangada.core.membership.Lineage;
import io.jangada.core.message.HistoryNotice.Stage;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads reports such as {@code "a list=abc group=7 voters=abC leader=b"}. Each letter is an address. A capital is a
 * voter that has never joined. An instance without a group is empty.
 */
final class ReportText {
    private ReportText() {}

    static InstanceReport parse(String text) {
        long group = number(text, "group");
        TreeMap<NodeId, MemberInfo> info = new TreeMap<>();
        value(text, "voters").chars().forEach(letter -> {
            int address = Character.toLowerCase(letter);
            NodeId id = id(group, address);
            info.put(
                    id, MemberInfo.at(Character.toString(address)).withIncarnation(letter == address ? id.value() : 0));
        });
        Membership members = group == 0
                ? Membership.NONE
                : new Membership(List.copyOf(info.keySet()), List.of(), List.of(), new TreeMap<>(), info, group);
        NodeId self = id(group, text.charAt(0));
        String leader = value(text, "leader");
        long index = group == 0 ? 0 : 1;
        return new InstanceReport(
                new InstanceSettings(
                        number(text, "cluster"),
                        text.substring(0, 1),
                        addresses(text, "list"),
                        !text.contains(" ids"),
                        addresses(text, "remove"),
                        false,
                        number(text, "state")),
                self,
                self.value(),
                new Lineage(group == 0 ? Stage.EMPTY : Stage.IDENTIFIED, new MembershipAt(index, members)),
                leader.isEmpty() ? NodeId.NONE : id(group, leader.charAt(0)),
                number(text, "term"),
                index + number(text, "committed"),
                index + number(text, "entries"),
                InstanceReport.NO_REQUEST,
                0,
                text.contains(" code"),
                number(text, "lastTerm"));
    }

    static NodeId id(long group, int address) {
        return NodeId.of(group * 256 + address);
    }

    private static String value(String text, String key) {
        return text.contains(key + "=") ? text.replaceAll(".*" + key + "=(\\S+).*", "$1") : "";
    }

    private static long number(String text, String key) {
        return Long.parseLong("0" + value(text, key));
    }

    private static SortedSet<String> addresses(String text, String key) {
        return new TreeSet<>(
                value(text, key).chars().mapToObj(Character::toString).toList());
    }
}
