package io.jangada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SafeText;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.read.ArchiveReplay;
import io.jangada.backup.read.ArchiveSpan;
import io.jangada.backup.read.ArchiveTimeline;
import io.jangada.backup.read.KeyHistory;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.cli.backup.ArchiveSession;
import io.jangada.cli.backup.BackupListCommand;
import io.jangada.cli.backup.BackupPruneCommand;
import io.jangada.cli.backup.BackupVerifyCommand;
import io.jangada.cli.backup.KeyRecovery;
import io.jangada.cli.backup.MomentOptions;
import io.jangada.cli.client.AdminClient;
import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.output.ProgressLines;
import io.jangada.cli.output.UsageTable;
import io.jangada.etcd.admin.FullBackupResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URL;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada backup}: the commands for an archive of continuous backups. */
@Command(
        name = "backup",
        description = {
            "Works with the archive that servers with --backup-url write.",
            "%nThe URL is file:/FOLDER or s3://BUCKET/PREFIX. 'jangada snapshot restore URL' creates a new cluster from"
                    + " the archive.%n"
        })
final class BackupCommand extends CommandGroup {
    private static final String URL = "The backup-url of the servers.";

    static CommandLine commandLine() {
        return new CommandLine(new BackupCommand())
                .addSubcommand("list", new BackupListCommand())
                .addSubcommand("verify", new BackupVerifyCommand())
                .addSubcommand("history", new History())
                .addSubcommand("recover", new Recover())
                .addSubcommand("now", new Now())
                .addSubcommand("prune", new BackupPruneCommand());
    }

    private static String textOf(Bytes key) {
        return UsageTable.textOf(ByteString.copyFrom(key.array()));
    }

    /** {@code jangada backup now}. */
    @Command(name = "now", description = "Lets the leader write a full backup to the archive, and waits for it.")
    static final class Now extends ClientCommand {
        private static final long PAUSE_NANOS = 500_000_000;

        @Override
        public Integer call() {
            if (isJson()) {
                throw new ConfigException("This command has no output as JSON. Remove --write-out.");
            }
            AdminClient admin = adminClient();
            FullBackupResponse response = admin.fullBackup(0);
            while (!response.getDone()) {
                LockSupport.parkNanos(PAUSE_NANOS);
                response = admin.fullBackup(response.getTicket());
                if (!response.getDone() && !response.getArchive().getProblem().isEmpty()) {
                    throw new ClientException(
                            ClientException.Kind.FAILED,
                            "The backup is not complete, and the leader keeps trying: "
                                    + response.getArchive().getProblem() + ".");
                }
            }
            out().println("The archive has a full backup of "
                    + Instant.ofEpochMilli(response.getArchive().getNewestFullMillis()) + ".");
            return ExitCode.OK;
        }
    }

    /** {@code jangada backup history}. */
    @Command(
            name = "history",
            mixinStandardHelpOptions = true,
            versionProvider = VersionText.class,
            description = "Prints when a key has changed, and which user has changed it.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:success", "1:the archive is damaged or cannot be read", "2:the command line is wrong"})
    static final class History implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "URL", description = URL)
        private String url = "";

        @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
        private ByteString key = ByteString.EMPTY;

        @Mixin
        private RangeOptions range = new RangeOptions();

        @Option(names = "--since", paramLabel = "TIME", description = "Start at this time, such as '3h ago'.")
        private @Nullable String since;

        @Mixin
        private ArchiveSession session = new ArchiveSession();

        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        private long lines;

        @Override
        public Integer call() {
            KeyHistory.Query query = new KeyHistory.Query(
                    Bytes.wrap(range.begin(key).toByteArray()),
                    Bytes.wrap(range.end(key, null).toByteArray()),
                    since == null ? Instant.EPOCH : MomentOptions.time("--since", since));
            ProgressLines progress = new ProgressLines(spec.commandLine().getErr());
            return session.run(url, (archive, options, folder) -> {
                ArchiveTimeline timeline = options.select(archive, RestoreGoal.LATEST, 0, progress);
                progress.warn(timeline.damage());
                ArchivePoint before = null;
                for (ArchiveSpan span : timeline.spans()) {
                    if (!span.last().time().isBefore(query.since())) {
                        if (before != null && span.first().time().isAfter(query.since())) {
                            progress.warn("the archive has a gap from " + before + " to " + span.first());
                        }
                        try (ArchiveReplay replay = new ArchiveReplay(archive, timeline, folder, progress)) {
                            KeyHistory.run(replay, span, query, this::print);
                        }
                    }
                    before = span.last();
                }
                if (lines == 0) {
                    progress.warn("the timeline has no such change"
                            + (query.rangeEnd().length() == 0
                                    ? ". For all keys that start with KEY, add --prefix"
                                    : ""));
                }
                return timeline.damage().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
            });
        }

        private void print(KeyHistory.Line line) {
            lines++;
            KeyHistory.Cause cause = line.cause();
            KeyValue kv = line.event().kv();
            String change = line.event().deletion()
                    ? cause.endsLease() ? "deleted with its lease" : "deleted"
                    : (kv.version() == 1 ? "created, " : "changed, ")
                            + kv.value().length() + " B";
            spec.commandLine()
                    .getOut()
                    .println(cause.time() + "  revision " + kv.modRevision() + "  " + textOf(kv.key()) + "  " + change
                            + (cause.user().isEmpty() ? "" : "  by " + SafeText.escape(cause.user())));
        }
    }

    /** {@code jangada backup recover}. */
    @Command(
            name = "recover",
            description = {
                "Puts keys back into the running cluster, as they were at a moment in the archive.",
                "%nIt prints the differences and asks. A key that changes after this comparison is not overwritten.%n"
            },
            exitCodeList = {
                "0:success",
                "1:not all keys were written: the answer was no, a key has changed or lost its lease, or an error",
                "2:the command line is wrong",
                "3:no server can be reached; nothing was sent"
            })
    static final class Recover extends ClientCommand {
        @Parameters(paramLabel = "URL", description = URL)
        private String url = "";

        @Option(names = "--prefix", paramLabel = "PREFIX", required = true, description = "The start of the keys.")
        private ByteString prefix = ByteString.EMPTY;

        @Mixin
        private MomentOptions moment = new MomentOptions();

        @Option(names = "--delete-new", description = "Also delete the keys that did not exist at that moment.")
        private boolean deletesNew;

        @Option(
                names = "--without-lease",
                description = "Also write the keys whose lease has ended. They never expire.")
        private boolean dropsEndedLeases;

        @Option(names = "--dry-run", description = "Only print the differences.")
        private boolean dryRun;

        @Option(names = "--yes", description = "Do not ask.")
        private boolean confirmed;

        @Mixin
        private ArchiveSession session = new ArchiveSession();

        @Override
        public Integer call() {
            if (!moment.isGiven()) {
                throw new ConfigException("The moment is missing. Add --time or --revision; 'jangada backup history'"
                        + " shows when the keys have changed.");
            }
            if (isJson()) {
                throw new ConfigException("This command has no output as JSON. Remove --write-out.");
            }
            RestoreGoal goal = moment.goal();
            ByteString begin = prefix.isEmpty() ? RangeOptions.ZERO : prefix;
            ByteString end = RangeOptions.endOfPrefix(prefix);
            ClusterClient cluster = clusterClient();
            // A wrong endpoint or user fails before the long replay.
            RangeRequest count = RangeRequest.newBuilder()
                    .setKey(begin)
                    .setRangeEnd(end)
                    .setCountOnly(true)
                    .build();
            RangeResponse current = cluster.range(count);
            ResponseHeader running = current.getHeader();
            long clusterId = running.getClusterId();
            ProgressLines progress = new ProgressLines(err());
            return session.run(url, (archive, options, folder) -> {
                ArchiveTimeline timeline = options.select(archive, goal, clusterId, progress);
                if (timeline.name().cluster() != clusterId) {
                    progress.warn("the timeline " + timeline.name() + " is from another cluster than the running one");
                }
                try (ArchiveReplay replay = new ArchiveReplay(archive, timeline, folder, progress)) {
                    // Only the cluster can show that no key has changed after the end of its archive.
                    boolean isIdle = timeline.endsBefore(goal)
                            && timeline.name().cluster() == clusterId
                            && requireNonNull(timeline.end()).revision() == running.getRevision();
                    replay.runTo(isIdle ? RestoreGoal.LATEST : goal);
                    KeyRecovery recovery = new KeyRecovery(cluster, replay.store(), dropsEndedLeases);
                    List<KeyRecovery.Difference> all = recovery.compare(begin, end, deletesNew, progress);
                    List<KeyRecovery.Difference> writes = show(all, replay.position());
                    if (all.isEmpty() && current.getCount() == 0) {
                        progress.warn("no key has this prefix, in the cluster or at that moment. Check --prefix and the"
                                + " moment with 'jangada backup history'");
                    }
                    boolean done =
                            writes.isEmpty() || dryRun || ((confirmed || ask()) && write(recovery, writes, progress));
                    long skipped = all.stream()
                            .filter(each -> each.action() == KeyRecovery.Action.SKIP)
                            .count();
                    if (skipped > 0) {
                        notice("Keys that are not recovered, because their lease has ended: " + skipped
                                + ". Add --without-lease to write them as keys that never expire.");
                    }
                    return done && (skipped == 0 || dryRun) ? ExitCode.OK : ExitCode.FAILED;
                }
            });
        }

        /** Prints the differences, and returns those that need a write. */
        private List<KeyRecovery.Difference> show(List<KeyRecovery.Difference> all, ArchivePoint earlier) {
            Map<KeyRecovery.Action, Integer> counts = new TreeMap<>();
            for (KeyRecovery.Difference difference : all) {
                out().println(difference.action().text() + "  " + textOf(difference.key()));
                counts.merge(difference.action(), 1, Integer::sum);
            }
            String summary = counts.entrySet().stream()
                    .map(count -> count.getValue() + " to " + count.getKey().text())
                    .collect(Collectors.joining(", "));
            out().println("Compared with " + earlier + ": " + (all.isEmpty() ? "no differences" : summary) + ".");
            return all.stream().filter(each -> each.action().writes()).toList();
        }

        private boolean ask() throws IOException {
            out().println("Write these changes to the cluster? Answer yes or no.");
            out().flush();
            String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
            boolean yes = answer != null && answer.strip().matches("(?i)y(es)?");
            if (!yes) {
                notice("Nothing was changed." + (answer == null ? " There was no answer: add --yes in a script." : ""));
            }
            return yes;
        }

        private boolean write(KeyRecovery recovery, List<KeyRecovery.Difference> writes, ProgressLines progress) {
            try {
                recovery.apply(writes, (key, problem) -> out().println(problem + "  " + textOf(key)), progress);
            } finally {
                out().println("Wrote " + recovery.written() + " of " + writes.size() + " keys."
                        + (recovery.written() == writes.size()
                                ? ""
                                : " Repeat the command to see the remaining ones."));
            }
            return recovery.written() == writes.size();
        }
    }
}
