package io.jangada.cli;

import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.etcd.rpc.DefragmentResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code jangada defrag}: frees disk space on each endpoint. */
@Command(
        name = "defrag",
        description = "Frees the disk space of compacted history on all endpoints, one after the other. For this"
                + " command, the default of --timeout is one hour for each endpoint.",
        exitCodeList = {
            "0:every endpoint has freed its space",
            "1:an endpoint failed or did not answer",
            "2:the command line is wrong",
            "3:no server can be reached"
        })
final class DefragCommand extends ClientCommand {
    @Option(names = "--cluster", description = "Use the client URLs of all members as endpoints.")
    private boolean cluster;

    @Override
    public Integer call() {
        List<ServerEndpoint> endpoints = forDiskWork(cluster ? endpoints(clientUrls()) : endpoints());
        int failed = 0;
        int unreachable = 0;
        for (ServerEndpoint endpoint : endpoints) {
            long start = System.nanoTime();
            try {
                DefragmentResponse response = new ClusterClient(List.of(endpoint)).defragment();
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                print(response, List.of("Finished defragmenting etcd member[" + endpoint + "]. took " + millis + "ms"));
            } catch (ClientException e) {
                notice("Cannot defragment " + endpoint + ": " + e.getMessage());
                ErrorAdvice.of(String.valueOf(e.getMessage())).lines().forEach(err()::println);
                failed++;
                unreachable += e.kind() == ClientException.Kind.UNREACHABLE ? 1 : 0;
            }
        }
        if (failed == 0) {
            return ExitCode.OK;
        }
        return unreachable == endpoints.size() ? ExitCode.UNREACHABLE : ExitCode.FAILED;
    }

    private List<String> clientUrls() {
        List<String> urls = clusterClient().members().getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .toList();
        if (urls.isEmpty()) {
            throw new ClientException(
                    ClientException.Kind.FAILED,
                    "No member has announced a client URL yet. Omit --cluster, and name them with --endpoints.");
        }
        return urls;
    }
}
