package io.jangada.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada alarm}. */
@Command(
        name = "alarm",
        description = {
            "Lists and disarms the alarms of the servers.",
            "%nNOSPACE: a store exceeds its quota, or a disk is nearly full. The alarm ends when there is space.",
            "%nCORRUPT: a server has other data than the majority and serves no keys. Replace that member.%n"
        })
final class AlarmCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new AlarmCommand())
                .addSubcommand("list", new AlarmListCommand())
                .addSubcommand("disarm", new AlarmDisarmCommand());
    }
}
