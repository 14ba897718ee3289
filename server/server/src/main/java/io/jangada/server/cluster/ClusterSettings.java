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
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The shared settings that the members have announced, and the policy that follows from them. Each member derives the
 * same policy, so it does not depend on the leader. Immutable.
 *
 * <p>A voter that is down counts. A member that has never run has announced nothing. Limits follow a majority of the
 * voters, because the others may fail.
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

    /** Returns the longest history that any voter keeps, but no limit unless a majority has one. */
    public HistoryLimit history(NodeId self, HistoryLimit own) {
        List<HistoryLimit> all = ofVoters(self, own, setting(SharedValues::history));
        long limited =
                all.stream().filter(each -> !each.equals(HistoryLimit.NONE)).count();
        return limited > all.size() / 2 ? all.stream().reduce(HistoryLimit.NONE, HistoryLimit::and) : HistoryLimit.NONE;
    }

    /** Returns the largest quota that a majority allows; 0 if a majority has none. */
    public long quotaBytes(NodeId self, long own) {
        long quota = ofMajority(ofVoters(self, own, setting(SharedValues::quotaBytes)).stream()
                .map(bytes -> bytes > 0 ? bytes : Long.MAX_VALUE)
                .toList());
        return quota == Long.MAX_VALUE ? 0 : quota;
    }

    /** Returns the largest heap that a majority of the voters has. A silent voter counts with a heap of 0. */
    long heapBytes(NodeId self, long own, Set<NodeId> silent) {
        return ofMajority(ofVoters(self, own, id -> silent.contains(id) ? Optional.of(0L) : announcedHeap(id)));
    }

    private Optional<Long> announcedHeap(NodeId id) {
        return Optional.of(Member.of(id, membership).maxIndexBytes() * IndexQuota.ANNOUNCED_SHARE)
                .filter(bytes -> bytes > 0);
    }

    private static long ofMajority(List<Long> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    private <T> Function<NodeId, Optional<T>> setting(Function<SharedValues, T> value) {
        return id -> Optional.ofNullable(announced.get(id)).map(value);
    }

    /** Returns the known values of the voters, or else the own one. The own value is newer than its announcement. */
    private <T> List<T> ofVoters(NodeId self, T own, Function<NodeId, Optional<T>> announcement) {
        List<T> values = membership.voters().stream()
                .flatMap(id -> id.equals(self) ? Stream.of(own) : announcement.apply(id).stream())
                .toList();
        return values.isEmpty() ? List.of(own) : values;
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

    /** Returns a line for each member that has not run at its peer URLs since their update. */
    public List<String> unusedAddresses() {
        return membership.members().stream()
                .flatMap(id -> MemberAddress.tryParse(membership.infoOf(id).address()).stream()
                        .filter(known -> !known.previousUrls().isEmpty())
                        .map(known -> unusedAddress(id, known)))
                .toList();
    }

    private static String unusedAddress(NodeId id, MemberAddress known) {
        return "member " + (known.name().isEmpty() ? id : known.name()) + " does not use its listed peer URL "
                + MemberAddress.join(known.peerUrls()) + ". Start it with that URL, or go back: jangada member update "
                + id + " --peer-urls " + MemberAddress.join(known.previousUrls());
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
