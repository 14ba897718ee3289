package io.jangada.server.command;

import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code jangada server}: runs one node in this process. */
@Command(
        name = "server",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        sortOptions = false,
        description = {
            "Runs one server until SIGTERM or SIGINT.",
            "%nEach setting is a flag, a key of the YAML file (without the dashes) and an environment variable"
                    + " (JANGADA_DATA_DIR for --data-dir). Flags override the file, and environment"
                    + " variables override both.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:stopped by a signal, or --check has found no mistake",
            "2:the command line, configuration file or environment is wrong",
            "4:the node failed; the log names the cause",
            "5:the server cannot start: a port is busy, or the data folder is in use or damaged",
            "6:this member was removed from its cluster or lost its data folder; add it again as a new member"
        })
public final class ServerCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "YAML file with settings.")
    private @Nullable Path file;

    @Option(names = "--check", description = ServerProcess.CHECK)
    private boolean check;

    @Option(
            names = "--exit-with-parent",
            description = "Stop when standard input ends, so that the server does not outlive its parent process.")
    private boolean exitWithParent;

    @Option(names = "--report-events", hidden = true, description = "Print events for the parent on standard output.")
    private boolean reportEvents;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    private ServerCommand() {}

    /** Returns the command with a flag for each setting. */
    public static CommandLine commandLine() {
        return SettingFlags.addTo(new CommandLine(new ServerCommand()), EnumSet.allOf(Setting.class));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (check) {
            Settings settings = ConfigReader.merge(file, SettingFlags.of(spec.commandLine()), System.getenv());
            LogSettings _ = LogSettings.of(settings);
            return ServerProcess.check(
                    ConfigReader.read(null, settings, Map.of()),
                    spec.commandLine().getOut());
        }
        try {
            return ServerProcess.configure(file, SettingFlags.of(spec.commandLine()), System.getenv())
                    .withParent(exitWithParent, reportEvents)
                    .run(() -> {});
        } catch (StartException e) {
            int exitCode = CommandRunner.report(e, spec.commandLine());
            // A variable, because a unit with an unknown flag could not start an older release.
            String retry = System.getenv().getOrDefault("JANGADA_RETRY_EXIT_CODE", "");
            return e.isPassing() && retry.matches("[1-9]\\d?") ? Integer.parseInt(retry) : exitCode;
        }
    }
}
