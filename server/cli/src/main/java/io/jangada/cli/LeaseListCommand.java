package io.jangada.cli;

import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.LeaseLeasesResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;

/** {@code jangada lease list}. */
@Command(name = "list", description = "Lists the IDs of all leases.")
final class LeaseListCommand extends ClientCommand {
    @Override
    public Integer call() {
        LeaseLeasesResponse response = clusterClient().leases();
        if (isJson()) {
            out().println(MessageJson.of(response));
        } else {
            out().println("found " + response.getLeasesCount() + " leases");
            response.getLeasesList().forEach(lease -> out().println(LeaseId.format(lease.getID())));
        }
        return ExitCode.OK;
    }
}
