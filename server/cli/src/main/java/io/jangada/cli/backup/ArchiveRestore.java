package io.jangada.cli.backup;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.read.RestorePlan;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.server.data.ArchivedState;
import io.jangada.server.data.Restoration;
import io.jangada.server.data.RevisionBump;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for a restore from an archive, and the restore of one member. */
public final class ArchiveRestore {
    @Mixin
    private MomentOptions moment = new MomentOptions();

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @Option(
            names = "--keep-revision",
            description =
                    "With an archive: keep the revision and the history. Watches of clients can then miss changes.")
    private boolean keepsRevision;

    /** The restored member, its moment, and by how much its revision was raised. */
    public record Result(Restoration.Restored restored, RevisionBump bump, String moment) {}

    /** Checks the options before any work. */
    public void check(boolean isArchive, RevisionBump chosen) {
        if (!isArchive && (moment.isGiven() || options.isGiven() || keepsRevision)) {
            throw new ConfigException(
                    "--time, --revision, --index, --timeline, --identity and --keep-revision need the URL of an"
                            + " archive: file:/FOLDER or s3://BUCKET/PREFIX. A backup file has only one moment.");
        }
        if (keepsRevision && !chosen.isNone()) {
            throw new ConfigException("--keep-revision and --bump-revision exclude each other. Give only one of them.");
        }
        moment.goal();
    }

    /** Creates the data folder. Without a chosen bump, the revision is raised above all in the archive. */
    public Result run(String url, ServerConfig config, RevisionBump chosen, ReplayReport report) {
        RestoreGoal goal = moment.goal();
        try (BackupArchive archive = options.open(url)) {
            Restoration.check(config);
            RestorePlan plan = RestorePlan.of(archive, options.select(archive, goal, 0, report), goal);
            if (!plan.goal().equals(goal)
                    && requireNonNull(plan.timeline().end()).timeMillis() < goal.timeMillis()) {
                report.warn("the timeline ends at " + plan.timeline().end() + ", before that time. Release 0.4.0 has"
                        + " not recorded whether the cluster was idle after that, or its archive had stalled");
            }
            RevisionBump bump = keepsRevision || !chosen.isNone()
                    ? chosen
                    : new RevisionBump(Math.min(plan.bump(), RevisionBump.MAX_AMOUNT));
            ArchivedState state = new ArchivedState(archive, plan, report);
            Restoration.Restored restored = Restoration.run(state, config, bump);
            String others = config.members().size() == 1
                    ? ""
                    : System.lineSeparator() + "Members with different states reject each other. Restore the"
                            + " others with: --timeline " + plan.timeline().choice() + " --index "
                            + state.reached().index()
                            + (bump.isNone()
                                    ? " --keep-revision"
                                    : " --bump-revision " + bump.amount() + " --mark-compacted");
            return new Result(
                    restored,
                    bump,
                    "The state is that of " + state.reached().time() + " in the timeline "
                            + plan.timeline().name() + "." + others);
        } catch (IOException e) {
            throw new StartException(e.getMessage() + ".", e);
        }
    }
}
