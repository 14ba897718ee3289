package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.cli.output.MemberJson;
import io.jangada.cli.output.MemberTable;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.MemberUpdateRequest;
import io.jangada.server.command.ExitCode;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada member}: lists and changes the members of a running cluster. */
@Command(
        name = "member",
        description = {
            "Lists and changes the members of a running cluster.",
            "%nTo replace a server, use 'member replace', or: add the new member with 'member add', start it with the"
                    + " printed settings, wait until 'member list' shows it as a voter, and remove the old one with"
                    + " 'member remove'.%n"
        })
final class MemberCommand extends CommandGroup {

    static CommandLine commandLine() {
        return new CommandLine(new MemberCommand())
                .addSubcommand("list", new MemberListCommand())
                .addSubcommand("add", new MemberAddCommand())
                .addSubcommand("replace", new MemberReplaceCommand())
                .addSubcommand("update", new MemberUpdateCommand())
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

    /** {@code jangada member list}. */
    @Command(name = "list", description = "Lists the members.")
    static final class MemberListCommand extends ClientCommand {
        @Override
        public Integer call() {
            StateResponse state = adminClient().state();
            if (isJson()) {
                out().println(MemberJson.state(state));
            } else {
                MemberTable.of(state).lines().forEach(out()::println);
            }
            return ExitCode.OK;
        }
    }

    /** {@code jangada member add}. */
    @Command(
            name = "add",
            description = {
                "Adds a member and prints its configuration.",
                "%nThe new member becomes a voter when it has caught up. With --learner, it remains a learner.%n"
            })
    static final class MemberAddCommand extends ClientCommand {
        @Parameters(paramLabel = "NAME", description = NewMemberOptions.NAME)
        private String name = "";

        @Option(names = "--learner", description = "Add a member without a vote. 'member promote' makes it a voter.")
        private boolean learner;

        @Mixin
        private NewMemberOptions options = new NewMemberOptions();

        @Override
        public Integer call() {
            ChangeRequest request = options.request(
                            learner ? ChangeRequest.Kind.ADD_LEARNER : ChangeRequest.Kind.ADD_VOTER, name)
                    .build();
            ChangeResponse response = adminClient().change(request);
            if (isJson()) {
                out().println(MemberJson.change(response, NewMemberConfig.lines(request, response, List.of())));
            } else {
                String role = learner ? "it is a learner until you promote it" : "it votes when it has caught up";
                NewMemberOptions.report(request, response, role, List.of()).forEach(out()::println);
            }
            return ExitCode.OK;
        }
    }

    /** {@code jangada member replace}. */
    @Command(
            name = "replace",
            description = "Adds a member that replaces another one when it has caught up."
                    + " With the same peer URL, the old member is removed at once.")
    static final class MemberReplaceCommand extends ClientCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "Name or ID of the member to replace.")
        private String old = "";

        @Parameters(index = "1", paramLabel = "NAME", description = NewMemberOptions.NAME)
        private String name = "";

        @Mixin
        private NewMemberOptions options = new NewMemberOptions();

        @Override
        public Integer call() {
            AdminClient admin = adminClient();
            MemberState replaced = admin.find(old);
            ChangeRequest request = options.request(ChangeRequest.Kind.REPLACE, name)
                    .setId(replaced.getId())
                    .build();
            ChangeResponse response = admin.change(request);
            boolean removed = response.getMembership().getMembersList().stream()
                    .noneMatch(member -> member.getId() == replaced.getId());
            List<String> freedUrls = removed ? replaced.getClientUrlsList() : List.of();
            if (isJson()) {
                out().println(MemberJson.change(response, NewMemberConfig.lines(request, response, freedUrls)));
            } else {
                if (removed) {
                    out().println("The previous member " + AdminClient.nameOf(replaced)
                            + " has been removed, because the new one has its peer URL.");
                }
                String role = (removed ? "it votes" : "it replaces " + AdminClient.nameOf(replaced))
                        + " when it has caught up";
                NewMemberOptions.report(request, response, role, freedUrls).forEach(out()::println);
            }
            return ExitCode.OK;
        }
    }

    /** {@code jangada member update}. */
    @Command(name = "update", description = "Changes the peer URLs of a member.")
    static final class MemberUpdateCommand extends ClientCommand {
        @Parameters(paramLabel = "MEMBER", description = "Name or ID of the member.")
        private String member = "";

        @Option(names = "--peer-urls", paramLabel = "URL", split = ",", required = true, description = "The new URLs.")
        private List<String> urls = List.of();

        @Override
        public Integer call() {
            MemberState changed = adminClient().find(member);
            MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                    .setID(changed.getId())
                    .addAllPeerURLs(urls)
                    .build();
            String line = "Member " + AdminClient.nameOf(changed) + " (" + Long.toHexString(changed.getId())
                    + ") has been updated.";
            return print(clusterClient().updateMember(request), List.of(line));
        }
    }

    /** {@code jangada member promote}, {@code demote} and {@code remove}: changes one existing member. */
    static final class MemberChangeCommand extends ClientCommand {
        private final ChangeRequest.Kind kind;
        private final String result;

        @Parameters(paramLabel = "MEMBER", description = "Name or ID of the member.")
        private String member = "";

        @Option(names = "--force", description = NewMemberOptions.FORCE)
        private boolean force;

        private MemberChangeCommand(ChangeRequest.Kind kind, String result) {
            this.kind = kind;
            this.result = result;
        }

        /**
         * Returns the command for one kind of change.
         *
         * @param result the end of the sentence "Member n1 (ID) ..." that reports the success
         */
        static CommandLine commandLine(ChangeRequest.Kind kind, String result, String description) {
            CommandLine line = new CommandLine(new MemberChangeCommand(kind, result));
            line.getCommandSpec().usageMessage().description(description);
            return line;
        }

        @Override
        public Integer call() {
            AdminClient admin = adminClient();
            MemberState changed = admin.find(member);
            ChangeResponse response = admin.change(ChangeRequest.newBuilder()
                    .setKind(kind)
                    .setId(changed.getId())
                    .setForce(force)
                    .build());
            if (isJson()) {
                out().println(MemberJson.change(response, List.of()));
            } else {
                out().println("Member " + AdminClient.nameOf(changed) + " (" + Long.toHexString(changed.getId()) + ") "
                        + result + ".");
            }
            return ExitCode.OK;
        }
    }
}
