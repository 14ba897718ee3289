package io.jangada.cli;

import io.jangada.cli.backup.EtcdutlOptions;
import io.jangada.cli.output.TextTable;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.server.cluster.Member;
import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import io.jangada.server.data.ForcedRecovery;
import io.jangada.storage.ForcedMembership;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada recover}: lets the survivors of a lost majority continue as a new cluster. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        sortOptions = false,
        description = {
            "Makes the surviving members the whole cluster after a majority is lost permanently. Offline.",
            "%nThis can lose acknowledged writes. First stop all survivors and run the command with --dry-run"
                    + " on the data folder of each. Choose the survivor with the highest last term; if equal, with the"
                    + " highest last entry. Run the command there, start its server as usual, and add new members."
                    + " Delete the data folders of all members not named with --member: if one starts"
                    + " again, there are two clusters until it reaches the new one.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, or the end of a dry run",
            "1:not confirmed; nothing was changed",
            "2:the command line is wrong",
            "5:the folder is in use, damaged, or not the data folder of a server"
        })
final class RecoverCommand implements Callable<Integer> {
    @Option(
            names = "--data-dir",
            paramLabel = "FOLDER",
            required = true,
            description = "Data folder of a survivor. Its server must be stopped.")
    private Path folder = Path.of("");

    @Option(
            names = "--member",
            paramLabel = "NAME|ID",
            split = ",",
            required = true,
            description = "All members of the cluster after the recovery, including the owner of the folder.")
    private List<String> members = List.of();

    @Option(names = "--dry-run", description = "Only print the changes and possible losses, and change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @CommandLine.Mixin
    private EtcdutlOptions unusedOptions = new EtcdutlOptions();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        try (ForcedRecovery recovery = ForcedRecovery.open(folder)) {
            Membership after = recovery.of(members);
            print(recovery, after);
            out().println(SnapshotRestoreCommand.RAISE);
            if (dryRun) {
                out().println("This was a dry run: nothing was changed.");
                return ExitCode.OK;
            }
            if (!yes && !isConfirmed()) {
                out().println("Nothing was changed.");
                return ExitCode.FAILED;
            }
            ForcedMembership.Survivor done = recovery.force(after);
            out().println("Done: entry " + done.lastIndex() + " of term " + done.lastTerm()
                    + " contains the new membership. Start the server as usual, then add members"
                    + " (jangada member add).");
            return ExitCode.OK;
        }
    }

    private void print(ForcedRecovery recovery, Membership after) {
        ForcedMembership.Survivor survivor = recovery.survivor();
        long committed = recovery.knownCommitted();
        long uncertain = Math.max(0, survivor.lastIndex() - committed);
        TextTable facts = new TextTable("data folder", folder.toAbsolutePath().toString());
        facts.row(
                "member",
                recovery.identity().name() + " (" + recovery.identity().self() + ")");
        // Logs compare by the term of their last entry (§5.4.1). A member that lags can know a higher term.
        facts.row("last term", Long.toString(survivor.lastTerm()));
        facts.row("last entry", survivor.lastIndex() + " of term " + survivor.lastTerm());
        if (!survivor.missing().isNothing()) {
            LogPosition missing = survivor.missing().possible();
            facts.row("before the damage", "entries up to " + missing.index() + " of term " + missing.term());
        }
        facts.row("last entry known to be committed", Long.toString(committed));
        facts.row("members before", describe(recovery.before().membership()));
        facts.row("members after", describe(after));
        facts.lines().forEach(out()::println);
        out().println();
        out().println("Lost: all acknowledged writes that never reached this member. Their number is unknown.");
        out().println("Committed by the recovery: the " + uncertain + " entries after " + committed
                + ", even those that were never acknowledged.");
        String excluded = recovery.before().membership().members().stream()
                .filter(member -> !after.isMember(member))
                .map(member -> describe(member, recovery.before().membership()))
                .collect(Collectors.joining(", "));
        if (!excluded.isEmpty()) {
            out().println("To delete: the data folders of " + excluded
                    + ". If one of these members starts again with its folder, there are two clusters"
                    + " until it reaches this one and stops.");
        }
        out().println();
    }

    private static String describe(Membership membership) {
        return membership.members().stream()
                .map(member -> describe(member, membership) + (membership.isLearner(member) ? ", learner" : ""))
                .collect(Collectors.joining("; "));
    }

    private static String describe(NodeId id, Membership membership) {
        return ForcedRecovery.describe(Member.of(id, membership));
    }

    private boolean isConfirmed() throws IOException {
        out().print("Type 'yes' to continue: ");
        out().flush();
        String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        if (answer == null) {
            throw new ConfigException("Cannot ask for confirmation: standard input is closed. Use --yes to skip it.");
        }
        return answer.strip().equals("yes");
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
