package io.jangada.server.cluster;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.config.Setting;
import io.jangada.server.config.SettingScopes;
import io.jangada.server.config.SharedValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The shared settings that the members have announced, and the policy that follows from them. Each member derives the
 * same policy, so it does not depend on the leader. Immutable.
 *
 * <p>A member that is down counts. A member that has never run has announced nothing.
 */
public final class ClusterSettings {
    private final Membership membership;

    /** Voters first, then by id. */
    private final Map<NodeId, SharedValues> announced = new LinkedHashMap<>();

    public ClusterSettings(Membership membership) {
        this.membership = membership;
        membership.members().stream()
                .sorted(Comparator.comparing(membership::isLearner).thenComparing(Comparator.<NodeId>naturalOrder()))
                .forEach(id -> MemberAddress.tryParse(membership.infoOf(id).address())
                        .map(MemberAddress::settings)
                        .filter(text -> !text.isEmpty())
                        .ifPresent(text -> announced.put(id, SharedValues.parse(text))));
    }

    boolean isOf(Membership other) {
        return membership.equals(other);
    }

    /** Returns the longest history that any member keeps. The own setting is newer than its announcement. */
    public HistoryLimit history(NodeId self, HistoryLimit own) {
        return others(self).map(SharedValues::history).reduce(own, HistoryLimit::and);
    }

    /** Returns the smallest quota of any member; 0 if none has one. */
    public long quotaBytes(NodeId self, long own) {
        return LongStream.concat(LongStream.of(own), others(self).mapToLong(SharedValues::quotaBytes))
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
    }

    private Stream<SharedValues> others(NodeId self) {
        return announced.entrySet().stream()
                .filter(member -> !member.getKey().equals(self))
                .map(Map.Entry::getValue);
    }

    /**
     * Returns the member that writes the full backups and prunes the archive. It has the most common settings for an
     * archive, and is the leader if possible. Without a leader, the result is {@link NodeId#NONE}.
     */
    public NodeId archiveKeeper(NodeId leader) {
        List<NodeId> most = List.of();
        for (var group : groups(SharedValues::archive).entrySet()) {
            if (!group.getKey().isEmpty() && group.getValue().size() > most.size()) {
                most = group.getValue();
            }
        }
        return most.isEmpty() || most.contains(leader) || !announced.containsKey(leader) ? leader : most.get(0);
    }

    /** Returns the settings in which a new member would allow something that all members refuse. */
    public List<Setting> weakerIn(SharedValues newMember) {
        return SettingScopes.SHARED.stream()
                .filter(shared -> shared.rule()
                        .isWeaker(
                                newMember.of(shared.setting()),
                                announced.values().stream()
                                        .map(values -> values.of(shared.setting()))
                                        .toList()))
                .map(SettingScopes.Shared::setting)
                .toList();
    }

    /** Returns a line for each setting in which members differ. It has their names, but no fingerprint. */
    public List<String> differences() {
        List<String> lines = new ArrayList<>();
        for (SettingScopes.Shared shared : SettingScopes.SHARED) {
            Map<List<String>, List<NodeId>> groups = groups(values -> values.of(shared.setting()));
            if (groups.size() > 1) {
                lines.add(shared.setting().key() + " differs: "
                        + groups.entrySet().stream()
                                .map(group -> namesOf(group.getValue()) + describe(shared.setting(), group.getKey()))
                                .sorted()
                                .collect(Collectors.joining(" / ")));
            }
        }
        return lines;
    }

    private static String describe(Setting setting, List<String> items) {
        if (setting == Setting.LISTEN_CLIENT_URLS) {
            return items.isEmpty() ? "" : " (plain text beyond loopback)";
        }
        return items.isEmpty() ? " (default)" : "";
    }

    private String namesOf(List<NodeId> members) {
        return members.stream()
                .map(id -> Member.of(id, membership).name())
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private <T> Map<T, List<NodeId>> groups(Function<SharedValues, T> value) {
        Map<T, List<NodeId>> groups = new LinkedHashMap<>();
        announced.forEach((id, values) -> groups.computeIfAbsent(value.apply(values), _ -> new ArrayList<>())
                .add(id));
        return groups;
    }
}
