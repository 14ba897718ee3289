package io.jangada.bench.group;

import io.jangada.bench.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./jangada bench}, which measures Jangada and other systems under the same load. */
@Command(
        name = "jangada bench",
        description = "Measures how fast three nodes on this machine replicate commands. Each command is durable on a"
                + " majority of the nodes before its result counts. Needs 4 GiB of disk, or 20 GiB with --compare.")
public final class ComparisonBench extends ReportCommand {
    @Option(
            names = "--compare",
            paramLabel = "NAME",
            split = ",",
            description = "Other systems to measure, separated by commas: jraft, ratis, microraft, and etcd, which is"
                    + " compared with the server of Jangada.")
    private List<String> names = List.of();

    @Option(
            names = "--only",
            paramLabel = "PART",
            split = ",",
            description = "The loads to measure (default: all). For libraries: closed, and open, which includes closed."
                    + " For servers: put, range, txn.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(
            names = "--server-warm-up",
            paramLabel = "SECONDS",
            defaultValue = "180",
            description = "Time after which servers are measured again (default: ${DEFAULT-VALUE}).")
    private int serverWarmUpSeconds;

    private ComparisonBench() {
        super(3, 3);
    }

    public static void main(String[] args) {
        run(new ComparisonBench(), args);
    }

    @Override
    Report measure() throws IOException, InterruptedException {
        Set<Library> libraries = libraries();
        int warmUp = warmUpSeconds(libraries.size() > 1);
        int heap = libraryHeapMebibytes();
        int seconds = seconds();
        List<SystemUnderTest> systems = new ArrayList<>();
        if (parts.contains(Part.CLOSED) || parts.contains(Part.OPEN)) {
            libraries.forEach(library -> systems.add(new LibraryRun(library, heap, warmUp, parts.contains(Part.OPEN))));
        }
        List<EtcdServer> servers = servers();
        systems.addAll(servers);
        if (systems.isEmpty()) {
            throw invalid("--only has only loads for servers; add --compare etcd");
        }
        if (!servers.isEmpty()) {
            attempt(1, "the warm-up of the client", () -> EtcdServer.warmUpClient(folder()));
        }
        Comparison comparison = new Comparison();
        for (int round = 1; round <= rounds(); round++) {
            attempt(round, "the limits of the machine", () -> comparison.addLimits(MachineLimits.measure(folder())));
            for (SystemUnderTest system : systems) {
                attempt(round, system.title(), () -> comparison.add(system.title(), system.run(folder(), seconds)));
            }
        }
        String method = "The systems have three nodes and take turns. Libraries warm up for " + warmUp + " s.";
        return new Report("Comparison", facts(method), comparison.tables(), comparison.charts());
    }

    private Set<Library> libraries() {
        Set<Library> libraries = new LinkedHashSet<>(List.of(Library.JANGADA));
        for (String name : names) {
            if (!name.equals(EtcdServer.ETCD)) {
                libraries.add(Library.of(name)
                        .orElseThrow(() -> invalid("--compare has the unknown system '" + name
                                + "'; the known ones are jraft, ratis, microraft and etcd")));
            }
        }
        return libraries;
    }

    private List<EtcdServer> servers() {
        List<EtcdRequest> requests = Stream.of(EtcdRequest.values())
                .filter(request -> parts.contains(request.part))
                .toList();
        if (!names.contains(EtcdServer.ETCD) || requests.isEmpty()) {
            return List.of();
        }
        String jangada = System.getProperty(EtcdServer.JANGADA, "bin/etcd");
        int warmUp = positive("--server-warm-up", serverWarmUpSeconds);
        String options = heapMebibytes().map(heap -> "-Xmx" + heap + "m").orElse("");
        return List.of(
                new EtcdServer("jangada server", jangada, warmUp, requests, options),
                new EtcdServer("etcd", EtcdServer.ETCD, warmUp, requests, ""));
    }
}
