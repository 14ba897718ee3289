package io.jangada.cli;

import picocli.CommandLine.Command;

/** {@code jangada bench}. */
@Command(
        name = "bench",
        synopsisSubcommandLabel = "OPERATION",
        description = {
            "Measures a running cluster from this machine.",
            "The start script also has 'bench --compare', which compares the library and the server with other systems,"
                    + " and 'bench log', which measures the log on this machine."
        })
final class BenchCommand extends CommandGroup {}
