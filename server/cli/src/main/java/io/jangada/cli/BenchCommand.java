package io.jangada.cli;

import picocli.CommandLine.Command;

/** {@code jangada bench}. */
@Command(
        name = "bench",
        synopsisSubcommandLabel = "OPERATION",
        description = "Measures a running cluster.",
        footerHeading = "%n",
        footer = "In the source tree, './jangada bench --help' lists the loads that start their own clusters.")
final class BenchCommand extends CommandGroup {}
