package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.cli.output.MemberJson;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada member promote}, {@code demote} and {@code remove}: changes one existing member. */
final class MemberChangeCommand extends ClientCommand {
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
            out().println(MemberJson.change(response));
        } else {
            out().println("Member " + AdminClient.nameOf(changed) + " (" + Long.toHexString(changed.getId()) + ") "
                    + result + ".");
        }
        return ExitCode.OK;
    }
}
