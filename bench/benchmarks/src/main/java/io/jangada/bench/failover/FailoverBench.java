package io.jangada.bench.failover;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.BenchOptions;
import io.jangada.bench.etcd.ServerMembers;
import io.jangada.bench.etcd.ServerProgram;
import io.jangada.bench.group.Library;
import io.jangada.bench.group.LibraryMembers;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Members;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code ./jangada bench failover}. */
@Command(
        name = "jangada bench failover",
        description = "Measures what clients at the followers notice of a failure of the leader.")
public final class FailoverBench extends BenchOptions {
    private static final int FIRST_WARM_UP_REQUESTS = 300;
    private static final int WARM_UP_REQUESTS = 25;

    enum Product {
        SERVER,
        ETCD,
        LIBRARY,
        JRAFT;

        Members start(Path folder, Duration roundTrip) throws IOException {
            return switch (this) {
                case SERVER -> new ServerMembers(ServerProgram.jangada(""), folder, roundTrip);
                case ETCD -> new ServerMembers(ServerProgram.etcd(), folder, roundTrip);
                case LIBRARY -> new LibraryMembers(Library.JANGADA, folder, roundTrip);
                case JRAFT -> new LibraryMembers(Library.JRAFT, folder, roundTrip);
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "EVENT", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private Set<Incident> incidents = EnumSet.allOf(Incident.class);

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "Any of ${COMPLETION-CANDIDATES} (default: server,library).")
    private Set<Product> products = EnumSet.of(Product.SERVER, Product.LIBRARY);

    private FailoverBench() {
        super(20, 1);
    }

    public static void main(String[] args) {
        run(new FailoverBench(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        System.out.println(
                "Times are in ms: median / worst of " + rounds() + ". Latency is the mean of " + seconds() + " s.\n");
        System.out.println("| event | system | without a write | longest request | latency | failed requests |");
        System.out.println("|---|---|---:|---:|---:|---:|");
        int exitCode = 0;
        for (Product product : products) {
            Queue<Incident> open = new ArrayDeque<>(EnumSet.copyOf(incidents));
            while (!open.isEmpty()) {
                try {
                    measureOnOneCluster(product, open);
                } catch (IOException | CompletionException e) {
                    System.err.println(open.poll() + " of " + product + " has failed: " + e.getMessage());
                    exitCode = 1;
                }
            }
        }
        return exitCode;
    }

    /** Measures and removes the next events that have the same round trip. */
    private void measureOnOneCluster(Product product, Queue<Incident> open) throws IOException, InterruptedException {
        Duration roundTrip = open.element().roundTrip();
        Path folder = BenchFolder.begin(folder());
        try (Members members = product.start(folder, roundTrip)) {
            System.err.println(product + ": " + members.settings());
            int warmUp = FIRST_WARM_UP_REQUESTS;
            while (!open.isEmpty() && open.element().roundTrip().equals(roundTrip)) {
                List<Impact> impacts = new ArrayList<>();
                while (impacts.size() < rounds()) {
                    impacts.add(open.element().measure(members, warmUp, seconds()));
                    warmUp = WARM_UP_REQUESTS;
                }
                printRow(open.remove(), product, impacts);
            }
        } finally {
            BenchFolder.end(folder);
        }
    }

    private static void printRow(Incident incident, Product product, List<Impact> impacts) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %s | %s | %s | %,d |%n",
                incident,
                product,
                incident == Incident.FAR_READ ? "–" : medianAndWorst(impacts, Impact::gapMillis),
                medianAndWorst(impacts, Impact::longestMillis),
                incident.lasts() ? medianAndWorst(impacts, Impact::latencyMillis) : "–",
                impacts.stream().mapToLong(Impact::failed).sum());
    }

    private static String medianAndWorst(List<Impact> impacts, ToDoubleFunction<Impact> figure) {
        double worst = impacts.stream().mapToDouble(figure).max().orElseThrow();
        return Table.text(Medians.of(impacts, figure)) + " / " + Table.text(worst);
    }
}
