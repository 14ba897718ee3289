package io.jangada.cli;

import io.jangada.cli.client.ClusterClient;
import io.jangada.etcd.rpc.CompactionRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada compact}: removes history. */
@Command(
        name = "compact",
        aliases = "compaction",
        description = "Removes the history before a revision. Reads and watches of older revisions fail afterwards.")
final class CompactCommand extends ClientCommand {
    @Parameters(
            paramLabel = "REVISION",
            description = "The oldest revision to keep. 'jangada status' prints the current revision.")
    private long revision;

    @Option(
            names = "--physical",
            description = "Wait until the server has removed the history. The default of --timeout is then one hour.")
    private boolean physical;

    @Override
    public Integer call() {
        requireAtLeastOne("REVISION", revision);
        ClusterClient client = physical ? new ClusterClient(forDiskWork(endpoints())) : clusterClient();
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(physical)
                .build();
        return print(client.compact(request), List.of("compacted revision " + revision));
    }
}
