package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.cli.output.MessageJson;
import io.jangada.cli.output.StandardOutput;
import io.jangada.etcd.rpc.LeaseTimeToLiveRequest;
import io.jangada.etcd.rpc.LeaseTimeToLiveResponse;
import io.jangada.server.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada lease timetolive}. */
@Command(name = "timetolive", description = "Prints the remaining time of a lease.")
final class LeaseTimeToLiveCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", converter = LeaseId.class, description = "The ID of the lease.")
    private long lease;

    @Option(names = "--keys", description = "Print the keys of the lease too, each on a separate line.")
    private boolean keys;

    @Override
    public Integer call() {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
        LeaseTimeToLiveResponse response = clusterClient().timeToLive(request);
        String name = "lease " + LeaseId.format(lease);
        if (isJson()) {
            out().println(MessageJson.of(response));
        } else if (response.getGrantedTTL() == 0) {
            out().println(name + " already expired");
        } else {
            out().println(name + " granted with TTL(" + response.getGrantedTTL() + "s), remaining(" + response.getTTL()
                    + "s)");
            for (ByteString key : response.getKeysList()) {
                StandardOutput.printKey(out(), key);
            }
        }
        return ExitCode.OK;
    }
}
