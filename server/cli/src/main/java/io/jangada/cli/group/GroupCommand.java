package io.jangada.cli.group;

import io.jangada.admin.GroupAdmin;
import io.jangada.admin.HostReport;
import io.jangada.admin.ReplicaMove;
import io.jangada.api.GroupId;
import io.jangada.api.StateComparison;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada group}: administers the groups of programs that use the library. */
@Command(
        name = "group",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Administers the groups of programs that use the library and run an AdminServer.",
            "%nIds are hexadecimal. A single node has group 1.",
            "After a failure, repeat the command, unless it is rollback.%n"
        })
public final class GroupCommand implements Runnable {
    private static final String SUFFIX = ".snapshot";
    private static final String BACKUP_NAME = "[1-9a-f][0-9a-f]{0,15}\\" + SUFFIX;
    private static final String ON = "Ids of the hosts that get a replica, separated by commas.";

    enum Role {
        VOTER,
        LEARNER
    }

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    /** Returns the command with the converters of its ids. */
    public static CommandLine commandLine() {
        return new CommandLine(new GroupCommand())
                .registerConverter(GroupId.class, text -> new GroupId(AdminOptions.id(text)))
                .registerConverter(NodeId.class, text -> new NodeId(AdminOptions.id(text)));
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(name = "list", description = "Prints each replica with its role, leader, lag and size.")
    int list(@Mixin AdminOptions options) {
        return options.run(admin -> {
            Map<GroupId, List<List<Object>>> rows = new TreeMap<>(Comparator.comparingLong(GroupId::value));
            for (HostReport host : admin.hosts(options::warn)) {
                for (HostReport.Replica each : host.replicas()) {
                    Membership members = each.members().membership();
                    rows.computeIfAbsent(each.group(), group -> new ArrayList<>())
                            .add(List.of(
                                    each.group(),
                                    host.id(),
                                    each.role(),
                                    each.leader(),
                                    each.term(),
                                    each.lag(),
                                    each.snapshotBytes(),
                                    each.logEntries(),
                                    members.voters(),
                                    members.learners()));
                }
            }
            options.print(
                    List.of(
                            "group",
                            "host",
                            "role",
                            "leader",
                            "term",
                            "lag",
                            "snapshot_bytes",
                            "log_entries",
                            "voters",
                            "learners"),
                    rows.values().stream().flatMap(List::stream).toList());
            admin.check(group -> true).forEach(options::warn);
        });
    }

    @Command(name = "create", description = "Creates a group, empty or from a backup.")
    int create(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Option(names = "--on", paramLabel = "HOST", split = ",", required = true, description = ON)
                    List<NodeId> hosts,
            @Option(names = "--from", paramLabel = "FILE", description = "Backup with the first state.") @Nullable
                    Path backup,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            new GroupCreation(admin, hosts, options).create(group, backup);
            admin.check(group::equals).forEach(options::warn);
        });
    }

    @Command(name = "remove", description = "Deletes all replicas of a group with their data.")
    int remove(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Option(names = "--yes", description = "Confirm the loss of the data.") boolean confirmed,
            @Mixin AdminOptions options) {
        if (!confirmed) {
            throw new ConfigException("This deletes all data of group " + group + ". Add --yes to confirm that.");
        }
        return options.run(admin -> {
            List<NodeId> hosts = admin.hosts(silent -> {}).stream()
                    .filter(host -> host.replica(group).isPresent())
                    .map(HostReport::id)
                    .toList();
            admin.remove(group);
            options.print("Removed group " + group + " from the hosts " + hosts, "group", group, "hosts", hosts);
        });
    }

    @Command(name = "move", description = "Moves a replica to another host, and deletes the old one.")
    int move(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Option(names = "--from", paramLabel = "HOST", required = true, description = "Its host.") NodeId from,
            @Option(names = "--to", paramLabel = "HOST", required = true, description = "Its new host.") NodeId to,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            options.announceWait();
            admin.move(new ReplicaMove(group, from, to));
            options.print(
                    "Moved group " + group + " from host " + from + " to host " + to,
                    "group",
                    group,
                    "from",
                    from,
                    "to",
                    to);
        });
    }

    @Command(name = "add-member", description = "Adds a voter or a learner. Start a single node with join() first.")
    int addMember(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "ID", description = "Id of the host or node.") NodeId id,
            @Option(
                            names = "--address",
                            paramLabel = "HOST:PORT",
                            defaultValue = "",
                            description = "Its address for members; a host reports it.")
                    String address,
            @Option(names = "--learner", description = "Give it no vote.") boolean learner,
            @Mixin AdminOptions options) {
        MemberInfo info = MemberInfo.at(address);
        return change(
                group,
                learner ? new MembershipStep.AddLearner(id, info) : new MembershipStep.AddVoter(id, info),
                options);
    }

    @Command(name = "promote", description = "Makes a learner a voter.")
    int promote(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "ID", description = "Id of the learner.") NodeId id,
            @Mixin AdminOptions options) {
        return change(group, new MembershipStep.Promote(id), options);
    }

    @Command(name = "demote", description = "Makes a voter a learner.")
    int demote(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "ID", description = "Id of the voter.") NodeId id,
            @Mixin AdminOptions options) {
        return change(group, new MembershipStep.Demote(id), options);
    }

    @Command(name = "remove-member", description = "Removes a member, and deletes its replica on a host.")
    int removeMember(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "ID", description = "Id of the member.") NodeId id,
            @Mixin AdminOptions options) {
        return change(group, new MembershipStep.Remove(id), options);
    }

    private static int change(GroupId group, MembershipStep step, AdminOptions options) {
        return options.run(admin -> {
            Membership members =
                    admin.changeMembership(group, MembershipChange.of(step)).membership();
            options.print(
                    "Group " + group + " has the voters " + members.voters() + " and the learners "
                            + members.learners(),
                    "group",
                    group,
                    "voters",
                    members.voters(),
                    "learners",
                    members.learners());
        });
    }

    @Command(name = "compare", description = "Compares the states of the members. Fails unless all are equal.")
    int compare(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            StateComparison result = admin.compare(group);
            List<NodeId> equal =
                    result.equal().size() == 1 && !result.suspects().isEmpty() ? List.of() : result.equal();
            options.print(
                    List.of("group", "index", "equal", "suspects", "missing"),
                    List.of(List.of(group, result.index(), equal, result.suspects(), result.missing())));
            if (!result.suspects().isEmpty()) {
                options.warn(group, result, " with 'jangada group rebuild'");
            } else if (!result.missing().isEmpty()) {
                options.warn(
                        group,
                        result,
                        ". Check that they run ('jangada group list'), and supply digests of one format");
            }
        });
    }

    @Command(name = "rebuild", description = "Deletes the replica on a host, and copies it from the others.")
    int rebuild(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "HOST", description = "Id of the host.") NodeId host,
            @Option(names = "--as", paramLabel = "ROLE", description = "Its role afterwards: voter or learner.")
                    @Nullable
                    Role role,
            @Option(names = "--trust-others", description = "Even if no majority confirms them.") boolean trustOthers,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            if (role == null && admin.members(group).membership().isLearner(host)) {
                throw new ConfigException("Member " + host + " is a learner, possibly from an interrupted rebuild."
                        + " Add --as voter or --as learner.");
            }
            options.announceWait();
            admin.rebuild(group, host, role != Role.LEARNER, trustOthers);
            options.print("Rebuilt group " + group + " on host " + host, "group", group, "host", host);
        });
    }

    @Command(name = "transfer", description = "Transfers the leadership.")
    int transfer(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Option(names = "--to", paramLabel = "ID", description = "The new leader. Default: any voter.") @Nullable
                    NodeId to,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            NodeId leader = admin.transferLeadership(group, to == null ? NodeId.NONE : to);
            options.print("Group " + group + " has the leader " + leader, "group", group, "leader", leader);
        });
    }

    @Command(name = "snapshot", description = "Takes a snapshot, and optionally downloads it as a backup.")
    int snapshot(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Option(names = "--save", paramLabel = "FILE", description = "The file to create.") @Nullable Path file,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            if (file != null) {
                save(admin, group, file, options);
                return;
            }
            SnapshotMeta taken = admin.takeSnapshot(group);
            options.print(
                    "Group " + group + " has a snapshot of index " + taken.index() + " with " + taken.sizeBytes()
                            + " bytes",
                    "group",
                    group,
                    "index",
                    taken.index(),
                    "bytes",
                    taken.sizeBytes());
        });
    }

    private static void save(GroupAdmin admin, GroupId group, Path file, AdminOptions options) {
        admin.download(group, file);
        options.print("Saved group " + group + " in " + file, "group", group, "file", file);
    }

    @Command(name = "rescue", description = "Downloads the state of one member, even without a quorum.")
    int rescue(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "ID", description = "Id of the member.") NodeId member,
            @Parameters(paramLabel = "FILE", description = "The file to create.") Path file,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            admin.rescue(group, member, file);
            options.print(
                    "Saved the state of member " + member + " of group " + group + " in " + file
                            + ". It can lack acknowledged commands",
                    "group",
                    group,
                    "member",
                    member,
                    "file",
                    file);
        });
    }

    @Command(name = "backup", description = "Downloads all groups of the endpoints, each to FOLDER/GROUP.snapshot.")
    int backup(
            @Parameters(paramLabel = "FOLDER", description = "Is created if necessary.") Path folder,
            @Mixin AdminOptions options) {
        return options.run(admin -> {
            List<GroupId> groups = groupsOf(admin.hosts(options::warn));
            try {
                PrivateFiles.createFolders(folder);
            } catch (IOException e) {
                throw new ConfigException(FileErrors.explained("Cannot create " + folder, e) + ".");
            }
            int saved = 0;
            for (GroupId group : groups) {
                if (options.attempt(() -> save(admin, group, folder.resolve(group + SUFFIX), options))) {
                    saved++;
                }
            }
            options.print("Saved groups: " + saved + " of " + groups.size(), "saved", saved, "groups", groups.size());
            // A split deletes a range only after it has created the new group.
            List<GroupId> created = new ArrayList<>(groupsOf(admin.hosts(options::warn)));
            created.removeAll(groups);
            if (!created.isEmpty()) {
                options.fail("The backup is incomplete: the groups " + created + " were created meanwhile, and can have"
                        + " taken data from the others. Repeat it with a new folder");
            }
        });
    }

    private static List<GroupId> groupsOf(List<HostReport> hosts) {
        return hosts.stream()
                .flatMap(host -> host.replicas().stream())
                .map(HostReport.Replica::group)
                .distinct()
                .toList();
    }

    @Command(name = "rollback", description = "Saves a running group, and returns it to one of its backups.")
    int rollback(
            @Parameters(paramLabel = "GROUP", description = "Id of the group.") GroupId group,
            @Parameters(paramLabel = "FILE", description = "The backup.") Path backup,
            @Option(names = "--yes", description = "Confirm the rollback.") boolean confirmed,
            @Mixin AdminOptions options) {
        if (!confirmed) {
            throw new ConfigException("This replaces all data of group " + group + ". Add --yes to confirm that.");
        }
        String name = String.valueOf(backup.getFileName());
        return options.run(admin -> {
            // A backup from before release 0.6.0 shows its group id only in its name.
            if (name.matches(BACKUP_NAME) && !name.equals(group + SUFFIX)) {
                options.fail("Group " + group + " is unchanged: the name of " + backup
                        + " shows another group. Check the file, or rename it");
                return;
            }
            String saved = admin.rollBack(group, backup);
            options.print(
                    "Replaced the state of group " + group + " by " + backup + ". The previous state is in " + saved,
                    "group",
                    group,
                    "replaced_by",
                    backup,
                    "saved",
                    saved);
            options.checkAfterRollback(admin, group::equals);
        });
    }

    @Command(name = "restore", description = "Creates a group from each file of 'backup'. Changes no running group.")
    int restore(
            @Parameters(paramLabel = "FOLDER", description = "The folder of 'backup'.") Path folder,
            @Option(names = "--on", paramLabel = "HOST", split = ",", required = true, description = ON)
                    List<NodeId> hosts,
            @Mixin AdminOptions options) {
        List<String> names;
        try (Stream<Path> files = Files.list(folder)) {
            names = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(SUFFIX))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new ConfigException(
                    Files.exists(folder)
                            ? FileErrors.explained("Cannot read " + folder, e) + "."
                            : "Cannot read " + folder + ": it does not exist. Correct the path.");
        }
        if (names.isEmpty() || !names.stream().allMatch(name -> name.matches(BACKUP_NAME))) {
            throw new ConfigException("Cannot restore " + folder + ": it must have files named GROUP" + SUFFIX
                    + ", as 'jangada group backup' writes them.");
        }
        Map<GroupId, Path> backups = new LinkedHashMap<>();
        names.forEach(
                name -> backups.put(new GroupId(AdminOptions.id(name.replace(SUFFIX, ""))), folder.resolve(name)));
        return options.run(admin -> new GroupCreation(admin, hosts, options).restore(backups));
    }
}
