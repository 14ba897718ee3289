package io.jangada.cli;

import picocli.CommandLine.Command;

/** {@code jangada bench}. */
@Command(
        name = "bench",
        synopsisSubcommandLabel = "[OPERATION]",
        description = {
            "Measures the library on nodes that it starts, or a running cluster.",
            "%nWithout an operation, 'jangada bench' is 'jangada bench library' and runs for about two minutes. Only"
                    + " 'put' and 'watch' use a running cluster.%n"
        },
        footerHeading = "%n",
        footer = {
            "Operations of the start script:",
            "  library    Starts three nodes and measures how fast they replicate commands.",
            "             With --compare, also measures other Raft libraries or etcd.",
            "  scenarios  Measures overload, slow or failed members, and large states.",
            "  log        Measures the log on a disk.",
            "  parts      Measures single classes with JMH. 'parts -h' lists its options.",
            "%n'jangada bench OPERATION --help' lists the options of the others."
        })
final class BenchCommand extends CommandGroup {}
