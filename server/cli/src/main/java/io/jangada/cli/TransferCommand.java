package io.jangada.cli;

import io.jangada.cli.client.AdminClient;
import io.jangada.cli.output.MemberJson;
import io.jangada.etcd.admin.TransferResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jangada transfer}: transfers leadership. */
@Command(
        name = "transfer",
        description = "Transfers leadership to another voter without an election timeout. Requests wait meanwhile.")
final class TransferCommand extends ClientCommand {
    @Parameters(
            paramLabel = "TARGET",
            arity = "0..1",
            description = "Name or ID of the next leader. Default: the voter with the most complete log.")
    private String target = "";

    @Override
    public Integer call() {
        AdminClient admin = adminClient();
        TransferResponse response =
                admin.transfer(target.isEmpty() ? 0 : admin.find(target).getId());
        if (isJson()) {
            out().println(MemberJson.transfer(response));
        } else {
            String leader = Long.toHexString(response.getLeader());
            out().println(AdminClient.nameOf(admin.find(leader)) + " (" + leader + ") is the leader now.");
        }
        return ExitCode.OK;
    }
}
