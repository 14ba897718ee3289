package io.jangada.server.observe;

import io.jangada.core.model.Damage;
import io.jangada.server.api.call.Backend;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.net.ServerError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/**
 * {@code /livez} and {@code /readyz}, for the probes of Kubernetes. Paths, names of checks, parameters and texts are
 * those of etcd.
 *
 * <ul>
 *   <li>{@code /livez} fails if a restart of this member can help. It needs no other member.
 *   <li>{@code /readyz} fails if clients should use another member.
 *   <li>Each check is also available alone, as in {@code /readyz/non_learner}.
 *   <li>{@code ?exclude=CHECK} leaves out a check. Unknown names have no effect, as other versions have other checks.
 *   <li>{@code ?verbose} lists the checks although all succeed.
 * </ul>
 */
final class HealthProbes {
    private final Backend backend;
    private final ReadChecks reads;

    HealthProbes(Backend backend, ReadChecks reads) {
        this.backend = backend;
        this.reads = reads;
    }

    /** One check. Its future fails if the check fails. */
    private record Check(String name, Function<ScheduledExecutorService, CompletableFuture<?>> run) {

        /** Returns the line of this check in the response. */
        CompletableFuture<Line> line(ScheduledExecutorService timer) {
            return run.apply(timer)
                    .handle((_, failure) -> failure == null
                            ? new Line(true, "[+]" + name + " ok\n")
                            : new Line(false, "[-]" + name + " failed: " + ReadChecks.reason(failure) + "\n"));
        }
    }

    private record Line(boolean succeeded, String text) {}

    /** Adds the endpoints at their paths. */
    void addTo(Map<String, Function<Exchange, CompletableFuture<Response>>> endpoints) {
        Check serializable = new Check("serializable_read", timer -> reads.serializable());
        add(endpoints, "/livez", List.of(serializable));
        add(
                endpoints,
                "/readyz",
                List.of(
                        new Check("data_corruption", timer -> dataIsComplete()),
                        new Check(
                                serializable.name(),
                                timer -> backend.rebuild().mayAnswer()
                                        ? reads.serializable()
                                        : failed(ServerError.REBUILDING.text())),
                        new Check("linearizable_read", reads::linearizable),
                        new Check("non_learner", timer -> hasVote())));
    }

    private static void add(
            Map<String, Function<Exchange, CompletableFuture<Response>>> endpoints, String path, List<Check> checks) {
        endpoints.put(path, exchange -> {
            List<String> excluded = exchange.parameters("exclude");
            return run(
                    exchange,
                    checks.stream()
                            .filter(check -> !excluded.contains(check.name()))
                            .toList());
        });
        for (Check check : checks) {
            endpoints.put(path + "/" + check.name(), exchange -> run(exchange, List.of(check)));
        }
    }

    private static CompletableFuture<Response> run(Exchange exchange, List<Check> checks) {
        List<CompletableFuture<Line>> lines =
                checks.stream().map(check -> check.line(exchange.eventLoop())).toList();
        boolean verbose = !exchange.parameters("verbose").isEmpty();
        return CompletableFuture.allOf(lines.toArray(CompletableFuture[]::new))
                .thenApply(_ ->
                        response(lines.stream().map(CompletableFuture::join).toList(), verbose));
    }

    private static Response response(List<Line> lines, boolean verbose) {
        boolean succeeded = lines.stream().allMatch(Line::succeeded);
        StringBuilder text = new StringBuilder();
        if (verbose || !succeeded) {
            lines.forEach(line -> text.append(line.text()));
        }
        if (succeeded) {
            text.append("ok\n");
        }
        return Response.text(succeeded ? 200 : 503, text.toString());
    }

    private CompletableFuture<?> dataIsComplete() {
        if (backend.alarms().isCorrupt()) {
            return failed("alarm CORRUPT");
        }
        if (backend.damage().found().isPresent()) {
            return failed(ServerError.DAMAGED.text());
        }
        if (backend.rebuild().awaitsComparison() && backend.rebuild().state() == Rebuild.State.CURRENT) {
            return failed("this member still compares its keys with those of the others");
        }
        Damage damage = backend.node().status().raft().damage();
        return damage.hasGap()
                ? failed("the log lacks entries " + damage.firstMissing() + " to " + damage.lastMissing()
                        + ", which this member requests from others")
                : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<?> hasVote() {
        return backend.clusterView().isLearner()
                ? failed("not supported for learner")
                : CompletableFuture.completedFuture(true);
    }

    private static CompletableFuture<?> failed(String why) {
        return CompletableFuture.failedFuture(new IllegalStateException(why));
    }
}
