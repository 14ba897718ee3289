package io.jangada.cli;

import io.jangada.server.command.VersionText;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** A command that consists of subcommands. On its own, it prints its help text. */
@Command(
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the operation failed: the cluster rejected it, or its outcome is unknown",
            "2:the command line is wrong",
            "3:no server can be reached; nothing was sent"
        })
abstract class CommandGroup implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public final void run() {
        spec.commandLine().usage(out());
    }

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
