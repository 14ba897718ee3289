package io.jangada.cli;

import io.jangada.cli.output.MemberJson;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.admin.ChangeResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada member add}. */
@Command(
        name = "add",
        description = {
            "Adds a member and prints the command that starts it.",
            "%nThe new member becomes a voter when it has caught up. With --learner, it remains a learner.%n"
        })
final class MemberAddCommand extends ClientCommand {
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
            out().println(MemberJson.change(response));
        } else {
            String role = learner ? "it is a learner until you promote it" : "it votes when it has caught up";
            NewMemberOptions.report(request, response, role, hasCertificate()).forEach(out()::println);
        }
        return ExitCode.OK;
    }
}
