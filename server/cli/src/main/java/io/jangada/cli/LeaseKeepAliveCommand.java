package io.jangada.cli;

import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.server.command.ExitCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada lease keep-alive}. */
@Command(
        name = "keep-alive",
        description = "Renews a lease three times during each time to live, until Ctrl-C or the end of the lease.")
final class LeaseKeepAliveCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
    private long lease;

    @Option(names = "--once", description = "Renew the lease once.")
    private boolean once;

    @Override
    public Integer call() {
        ClusterClient client = clusterClient();
        while (true) {
            LeaseKeepAliveResponse response = client.keepAlive(lease);
            boolean exists = response.getTTL() > 0;
            out().println(isJson() ? MessageJson.of(response) : describe(response));
            if (!exists || once) {
                return exists ? ExitCode.OK : ExitCode.FAILED;
            }
            LockSupport.parkNanos(this, TimeUnit.SECONDS.toNanos(response.getTTL()) / 3);
        }
    }

    private String describe(LeaseKeepAliveResponse response) {
        return "lease " + LeaseId.format(lease)
                + (response.getTTL() > 0 ? " keepalived with TTL(" + response.getTTL() + ")" : " expired or revoked.");
    }
}
