package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.cli.output.MemberJson;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.etcd.admin.MemberState;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code jangada member replace}. */
@Command(name = "replace", description = "Adds a member that replaces another one when it has caught up.")
final class MemberReplaceCommand extends ClientCommand {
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
        if (isJson()) {
            out().println(MemberJson.change(response));
        } else {
            String role = "it replaces " + AdminClient.nameOf(replaced) + " when it has caught up";
            NewMemberOptions.report(request, response, role, hasCertificate()).forEach(out()::println);
        }
        return ExitCode.OK;
    }
}
