package io.jangada.cli;

import io.jangada.etcd.admin.ChangeRequest;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code jangada member}: lists and changes the members of a running cluster. */
@Command(
        name = "member",
        description = {
            "Lists and changes the members of a running cluster.",
            "%nTo replace a server, use 'member replace', or: add the new member with 'member add', start it with the"
                    + " printed command, wait until 'member list' shows it as a voter, and remove the old one with"
                    + " 'member remove'.%n"
        })
final class MemberCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new MemberCommand())
                .addSubcommand("list", new MemberListCommand())
                .addSubcommand("add", new MemberAddCommand())
                .addSubcommand("replace", new MemberReplaceCommand())
                .addSubcommand(
                        "promote",
                        MemberChangeCommand.commandLine(
                                ChangeRequest.Kind.PROMOTE,
                                "is a voter now",
                                "Gives a vote to a learner that has caught up."))
                .addSubcommand(
                        "demote",
                        MemberChangeCommand.commandLine(
                                ChangeRequest.Kind.DEMOTE, "is a learner now", "Makes a voter a learner."))
                .addSubcommand(
                        "remove",
                        MemberChangeCommand.commandLine(
                                ChangeRequest.Kind.REMOVE,
                                "has been removed",
                                "Removes a member permanently. A leader first transfers leadership. The"
                                        + " server of the member stops."));
    }
}
