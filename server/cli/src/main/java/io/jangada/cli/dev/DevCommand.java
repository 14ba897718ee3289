package io.jangada.cli.dev;

import io.jangada.server.command.ExitCode;
import io.jangada.server.command.ProcessExit;
import io.jangada.server.command.VersionText;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.StartException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada dev}: runs a local cluster of three processes. */
@Command(
        name = "dev",
        mixinStandardHelpOptions = true,
        versionProvider = VersionText.class,
        description = {
            "Runs a cluster of three nodes on this machine until Ctrl-C.",
            "%nEach node is a separate process with its own ports, data and log. A node that is killed restarts"
                    + " after two seconds. The data remains for the next run.%n"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:stopped by a signal",
            "2:the command line is wrong",
            "5:the cluster cannot start: a port is busy, the folder belongs to another program, or a node fails"
        })
public final class DevCommand implements Callable<Integer> {
    private static final int MAX_BASE_PORT = 65_000;
    private static final int MIN_ELECTION_MILLIS = 500;
    private static final int MAX_ELECTION_MILLIS = 60_000;

    @Option(
            names = "--data-dir",
            paramLabel = "FOLDER",
            defaultValue = "jangada-data",
            description = "Folder for data and logs (default: ${DEFAULT-VALUE}).")
    private Path dataDir = Path.of("jangada-data");

    @Option(names = "--fresh", description = "Delete the data of earlier runs first.")
    private boolean fresh;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description =
                    "Use the client ports PORT, PORT+10 and PORT+20 instead of 2379, 22379 and 32379. Each peer port is"
                            + " one above the client port.")
    private @Nullable Integer basePort;

    @Option(
            names = "--tls",
            description =
                    "Encrypt all connections, and require certificates. The files are created in the folder 'certs'"
                            + " of the data folder and kept.")
    private boolean tls;

    @Option(names = "--backup", description = "Back up continuously to the folder 'backup' of the data folder.")
    private boolean backup;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "Milliseconds without a leader before an election. With 5000, you can watch each step.")
    private @Nullable Integer electionTimeout;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        Integer base = basePort;
        if (base != null && (base < 1 || base > MAX_BASE_PORT)) {
            throw new ConfigException(
                    "Cannot use --base-port " + base + ": it must be from 1 to " + MAX_BASE_PORT + ".");
        }
        DevLayout plain = base == null ? DevLayout.standard(dataDir) : DevLayout.fromBasePort(dataDir, base);
        Integer millis = electionTimeout;
        if (millis != null && (millis < MIN_ELECTION_MILLIS || millis > MAX_ELECTION_MILLIS)) {
            throw new ConfigException("Cannot use --election-timeout " + millis + ": it must be from "
                    + MIN_ELECTION_MILLIS + " to " + MAX_ELECTION_MILLIS + ".");
        }
        DevLayout timed = millis == null ? plain : plain.withElectionTimeout(millis);
        DevLayout archived = backup ? timed.withArchive() : timed;
        DevLayout layout = tls ? archived.withTls() : archived;
        TerminalScreen screen = new TerminalScreen(spec.commandLine().getOut());
        DevCluster cluster = new DevCluster(layout, screen);
        ProcessExit exit = new ProcessExit();
        exit.onSignal(() -> {
            screen.stopping();
            cluster.stop();
            screen.stopped(layout);
        });
        try {
            cluster.run(fresh);
        } catch (Throwable e) {
            cluster.stop();
            exit.request(ExitCode.CANNOT_START);
            if (e instanceof Error) {
                throw StartException.of("cannot run the cluster", e);
            }
            throw e;
        }
        return ExitCode.OK;
    }
}
