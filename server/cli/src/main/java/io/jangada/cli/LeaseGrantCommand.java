package io.jangada.cli;

import io.jangada.cli.output.MessageJson;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jangada lease grant}. */
@Command(name = "grant", description = "Grants a lease and prints its ID.")
final class LeaseGrantCommand extends ClientCommand {
    @Parameters(paramLabel = "TTL", description = "The time to live in seconds.")
    private long ttlSeconds;

    @Override
    public Integer call() {
        requireAtLeastOne("TTL", ttlSeconds);
        LeaseGrantResponse response = clusterClient().grant(ttlSeconds);
        out().println(
                        isJson()
                                ? MessageJson.of(response)
                                : "lease " + LeaseId.format(response.getID()) + " granted with TTL(" + response.getTTL()
                                        + "s)");
        return ExitCode.OK;
    }
}
