package io.jangada.cli.group;

import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.internal.FileErrors;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates or restores groups on some hosts, and prints the effect on each. */
final class GroupCreation {
    private final GroupAdmin admin;
    private final List<NodeId> hosts;
    private final AdminOptions options;

    /** The replicas of each group before the command, with the members that they know. */
    private final Map<GroupId, Map<NodeId, Membership>> before = new HashMap<>();

    private int changed;
    private int kept;

    GroupCreation(GroupAdmin admin, List<NodeId> hosts, AdminOptions options) {
        this.admin = admin;
        this.hosts = hosts;
        this.options = options;
        admin.hosts(silent -> {})
                .forEach(host -> host.replicas()
                        .forEach(each -> before.computeIfAbsent(each.group(), key -> new HashMap<>())
                                .put(host.id(), each.members().membership())));
    }

    void create(GroupId group, @Nullable Path backup) {
        if (backup == null) {
            admin.create(group, hosts);
        } else {
            admin.create(group, hosts, backup);
        }
        Map<NodeId, Membership> replicas = before.getOrDefault(group, Map.of());
        boolean created = !replicas.keySet().containsAll(hosts)
                && replicas.values().stream().allMatch(members -> members.isNone() || isOnHosts(members));
        changed += created ? 1 : 0;
        kept += created ? 0 : 1;
        String unchanged =
                "Group " + group + " exists and is unchanged" + (backup == null ? "" : advice(group, backup));
        options.print(
                created ? "Created group " + group + " on the hosts " + hosts : unchanged,
                "group",
                group,
                "hosts",
                hosts,
                "created",
                created);
    }

    void restore(Map<GroupId, Path> backups) {
        backups.forEach((group, backup) -> options.attempt(() -> {
            try {
                restore(group, backup);
            } catch (IOException e) {
                options.fail(FileErrors.explained("Cannot restore " + backup + ": " + e.getMessage(), e));
            }
        }));
        options.print(
                "Restored groups: " + changed + " of " + backups.size() + (kept == 0 ? "" : ", unchanged: " + kept),
                "restored",
                changed,
                "unchanged",
                kept,
                "groups",
                backups.size());
        admin.check(backups::containsKey).forEach(options::warn);
    }

    private void restore(GroupId group, Path backup) throws IOException {
        try (InputStream in = Files.newInputStream(backup)) {
            if (PortableSnapshot.open(in).namesOtherGroup(group) && !before.containsKey(group)) {
                options.printWarning(
                        backup + " is the backup of another group than " + group + ". Check the name of the file");
            }
        }
        create(group, backup);
    }

    private boolean isOnHosts(Membership members) {
        return Set.copyOf(members.members()).equals(Set.copyOf(hosts));
    }

    private static String advice(GroupId group, Path backup) {
        return ". To replace its state, run 'jangada group rollback " + group + " " + backup + " --yes'";
    }
}
