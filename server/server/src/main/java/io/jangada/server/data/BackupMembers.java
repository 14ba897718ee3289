package io.jangada.server.data;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.ServerConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the voters in a backup with the members of a restore. {@code initial-cluster} has no effect after the first
 * start, so after a membership change each server can have another list, and would get a cluster of its own.
 */
final class BackupMembers {
    private BackupMembers() {}

    /**
     * Returns a warning if a member of the backup is restored with other members.
     *
     * @param saved the voters in the form of {@code initial-cluster}, or an empty string
     * @param chosen whether the operator has given the list for this restore
     * @throws ConfigException if the list was not chosen, and the member has the same address as in the backup
     */
    static List<String> check(String saved, ServerConfig config, boolean chosen) {
        List<String> entries = List.of(saved.split(",", -1));
        Set<String> names =
                entries.stream().map(entry -> entry.split("=", -1)[0]).collect(Collectors.toSet());
        Set<String> wanted = config.members().stream().map(InitialMember::name).collect(Collectors.toSet());
        if (!names.contains(config.name()) || names.equals(wanted)) {
            return List.of();
        }
        String difference = "the backup has the members " + sorted(names) + ", but initial-cluster has "
                + sorted(wanted) + ". Members with different lists form separate clusters. To restore the cluster of"
                + " the backup, use on each member: --initial-cluster " + saved;
        if (!chosen && entries.contains(config.name() + "=" + config.advertisePeerUrl())) {
            String own =
                    config.members().stream().flatMap(BackupMembers::entries).collect(Collectors.joining(","));
            throw new ConfigException("Cannot restore with the configured members: " + difference
                    + " (or, to keep the configured members, --initial-cluster " + own + ")");
        }
        return List.of(difference);
    }

    private static Stream<String> entries(InitialMember member) {
        return member.peerUrls().stream().map(url -> member.name() + "=" + url);
    }

    private static String sorted(Set<String> names) {
        return names.stream().sorted().collect(Collectors.joining(", "));
    }
}
