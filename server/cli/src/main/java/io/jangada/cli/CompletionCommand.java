package io.jangada.cli;

import io.jangada.server.command.ExitCode;
import io.jangada.server.command.VersionText;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code jangada completion}. */
@Command(
        name = "completion",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = {
            "Prints the script that completes commands and options in Bash and Zsh.",
            "%nTo use it in the current shell: source <(jangada completion)%n"
        })
final class CompletionCommand implements Callable<Integer> {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        AutoComplete.bash("jangada", spec.root().commandLine())
                .lines()
                .forEach(spec.commandLine().getOut()::println);
        return ExitCode.OK;
    }
}
