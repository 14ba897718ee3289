package io.jangada.cli;

import io.jangada.cli.client.ClientException;
import io.jangada.cli.client.EndpointLoop;
import io.jangada.cli.client.ErrorAdvice;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.DefragmentResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import java.util.List;
import java.util.Map;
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
        Map<String, String> problems = new EndpointLoop(endpoints)
                .each(". The server may still be working. It is safe to repeat the command.", this::defragment)
                .problems();
        problems.forEach((address, problem) -> {
            notice("Cannot defragment " + address + ": " + problem);
            ErrorAdvice.of(problem).lines().forEach(err()::println);
        });
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private int defragment(ServerEndpoint endpoint) {
        long start = System.nanoTime();
        DefragmentResponse response = endpoint.maintenance().defragment(DefragmentRequest.getDefaultInstance());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        return print(response, List.of("Finished defragmenting etcd member[" + endpoint + "]. took " + millis + "ms"));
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
