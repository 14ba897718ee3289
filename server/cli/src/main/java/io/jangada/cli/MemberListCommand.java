package io.jangada.cli;

import io.jangada.cli.output.MemberJson;
import io.jangada.cli.output.MemberTable;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;

/** {@code jangada member list}. */
@Command(name = "list", description = "Lists the members.")
final class MemberListCommand extends ClientCommand {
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
