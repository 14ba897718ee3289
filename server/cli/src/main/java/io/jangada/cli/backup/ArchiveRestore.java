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
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for a restore from an archive, and the restore of one member. */
public final class ArchiveRestore {
    @Mixin
    private MomentOptions moment = new MomentOptions();

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @Mixin
    private EtcdutlOptions etcdutl = new EtcdutlOptions();

    @Option(
            names = "--keep-revision",
            description = "Keep the revision, the history and the leases, for a planned move. Use it only if no client"
                    + " has seen a later write. Otherwise watches can miss changes, and a lock can have two holders.")
    private boolean keepsRevision;

    /** The restored member and its moment. */
    public record Result(Restoration.Restored restored, String moment) {}

    /** Checks the options before any work. */
    public void check(boolean isArchive) {
        if (!isArchive && (moment.isGiven() || options.isGiven())) {
            throw new ConfigException("--time, --revision, --index, --timeline and --identity need the URL of an"
                    + " archive: file:/FOLDER or s3://BUCKET/PREFIX. A backup file has only one moment.");
        }
        if (keepsRevision && etcdutl.isGiven()) {
            throw new ConfigException("--keep-revision and --bump-revision exclude each other. Give only one of them.");
        }
        moment.goal();
    }

    public boolean keepsRevision() {
        return keepsRevision;
    }

    /** Creates the data folder. */
    public Result run(String url, ServerConfig config, Restoration.Choices choices, ReplayReport report) {
        RestoreGoal goal = moment.goal();
        try (BackupArchive archive = options.open(url)) {
            Restoration.check(config);
            RestorePlan plan = RestorePlan.of(archive, options.select(archive, goal, 0, report), goal);
            if (!plan.goal().equals(goal)
                    && requireNonNull(plan.timeline().end()).timeMillis() < goal.timeMillis()) {
                report.warn("the timeline ends at " + plan.timeline().end() + ", before that time. Release 0.4.0 has"
                        + " not recorded whether the cluster was idle after that, or its archive had stalled");
            }
            ArchivedState state = new ArchivedState(archive, plan, report);
            Restoration.Restored restored = Restoration.run(state, config, choices);
            String others = config.members().size() == 1
                    ? ""
                    : System.lineSeparator() + "Members with different states reject each other. Restore the"
                            + " others with: --timeline " + plan.timeline().choice() + " --index "
                            + state.reached().index()
                            + (keepsRevision ? " --keep-revision" : "");
            return new Result(
                    restored,
                    "The state is that of " + state.reached().time() + " in the timeline "
                            + plan.timeline().name() + "." + others);
        } catch (IOException e) {
            throw new StartException(e.getMessage() + ".", e);
        }
    }
}
