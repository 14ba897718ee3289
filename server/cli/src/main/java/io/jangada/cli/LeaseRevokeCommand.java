package io.jangada.cli;

import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jangada lease revoke}. */
@Command(name = "revoke", description = "Ends a lease and deletes its keys.")
final class LeaseRevokeCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
    private long lease;

    @Override
    public Integer call() {
        LeaseRevokeResponse response = clusterClient().revoke(lease);
        out().println(isJson() ? MessageJson.of(response) : "lease " + LeaseId.format(lease) + " revoked");
        return ExitCode.OK;
    }
}
