package io.jangada.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada lease}: grants, renews and revokes leases. */
@Command(
        name = "lease",
        description = {
            "Grants, renews and revokes leases.",
            "%nA lease ends when it is not renewed during its time to live. The end of a lease deletes the keys that"
                    + " 'put --lease' has attached to it.%n"
        })
final class LeaseCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new LeaseCommand())
                .addSubcommand("grant", new LeaseGrantCommand())
                .addSubcommand("revoke", new LeaseRevokeCommand())
                .addSubcommand("keep-alive", new LeaseKeepAliveCommand())
                .addSubcommand("timetolive", new LeaseTimeToLiveCommand())
                .addSubcommand("list", new LeaseListCommand());
    }
}
