package io.jangada.cli.backup;

import io.jangada.backup.read.BackupArchive;
import io.jangada.backup.read.ReplayReport;
import io.jangada.backup.read.RestoreGoal;
import io.jangada.backup.read.RestorePlan;
import io.jangada.backup.read.SharedPlan;
import io.jangada.backup.store.ArchiveException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialMember;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.server.data.ArchivedState;
import io.jangada.server.data.Restoration;
import io.jangada.server.data.RevisionBump;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
                    "--time, --revision, --timeline, --identity and --keep-revision need the URL of an"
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
            // A restore that cannot work must not start a round.
            Restoration.check(config);
            SharedPlan.Planner planner = () -> RestorePlan.of(archive, options.select(archive, goal, 0, report), goal);
            SharedPlan shared = config.members().size() == 1 ? null : sharedPlan(archive, config);
            RestorePlan agreed = shared == null ? null : agree(shared, planner, report);
            RestorePlan plan = agreed == null ? planner.plan() : agreed;
            RevisionBump bump = keepsRevision || !chosen.isNone()
                    ? chosen
                    : new RevisionBump(Math.min(plan.bump(), RevisionBump.MAX_AMOUNT));
            ArchivedState state = new ArchivedState(archive, plan, report);
            Restoration.Restored restored = Restoration.run(state, config, bump);
            if (shared != null && agreed != null) {
                finish(shared, report);
            }
            return new Result(
                    restored,
                    bump,
                    "The state is that of " + state.reached().time() + " in the timeline "
                            + plan.timeline().name() + ".");
        } catch (IOException e) {
            throw new StartException(e.getMessage() + ".", e);
        }
    }

    private SharedPlan sharedPlan(BackupArchive archive, ServerConfig config) {
        List<String> names =
                config.members().stream().map(InitialMember::name).sorted().toList();
        String restore = names + " " + config.clusterToken() + " " + moment + " " + options.timelineName();
        return new SharedPlan(archive, restore, config.name());
    }

    /** Returns null if the archive does not store the plan, but the options alone determine the moment. */
    private @Nullable RestorePlan agree(SharedPlan shared, SharedPlan.Planner planner, ReplayReport report)
            throws IOException {
        try {
            SharedPlan.Agreed agreed = shared.agree(planner);
            if (agreed.chosenAt() != null) {
                report.warn("the moment was chosen at " + agreed.chosenAt()
                        + ", by the first restore with these options, so"
                        + " that all members get the same state. For a new choice, change --initial-cluster-token");
            }
            return agreed.plan();
        } catch (SharedPlan.NotStoredException e) {
            if (moment.isFixed()) {
                report.warn("the archive is not writable, so restore all members before you start one");
                return null;
            }
            throw new ArchiveException("all members need the same moment, but it cannot be recorded for them: "
                    + e.getMessage() + ". Or use this option for all members: --time " + e.time());
        }
    }

    private static void finish(SharedPlan shared, ReplayReport report) {
        try {
            shared.finish();
        } catch (IOException e) {
            report.warn("the member is restored, but " + e.getMessage());
        }
    }
}
