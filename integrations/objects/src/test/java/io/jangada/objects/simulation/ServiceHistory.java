package io.jangada.objects.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.RaftException;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.KeyReusedException;
import io.jangada.objects.simulation.BankServices.Audit;
import io.jangada.objects.simulation.BankServices.Kind;
import io.jangada.objects.simulation.BankServices.Pay;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Compares the calls of {@link BankServices} with the final audit table, and checks that table. */
final class ServiceHistory {
    final long keyMillis;

    private final BankHistory history;

    /** The number of leaderships before each run, in the order of the tokens. */
    private final List<Integer> runs = new ArrayList<>();

    /** For each payment, the number of calls that may have had an effect. */
    private final Map<Pay, Integer> calls = new HashMap<>();

    /** Each result and refusal needs a committed row that explains it. */
    private final List<Map.Entry<String, Predicate<Audit>>> claims = new ArrayList<>();

    private final Set<Audit> results = new HashSet<>();
    private long latestMillis;

    ServiceHistory(BankHistory history, long keyMillis) {
        this.history = history;
        this.keyMillis = keyMillis;
    }

    long nextToken() {
        runs.add(history.leaderships.size());
        return runs.size();
    }

    void called(Pay pay, CompletableFuture<Audit> result) {
        calls.merge(pay, 1, Integer::sum);
        long startMillis = latestMillis;
        Predicate<Audit> holdsKey = row -> row.subject().equals(pay.key()) && row.millis() + keyMillis > startMillis;
        result.whenComplete((audit, failure) -> {
            int lastToken = runs.size();
            if (failure == null) {
                latestMillis = Math.max(latestMillis, audit.millis());
                history.seen.add(results.add(audit) ? "key" : "repeated key");
                claims.add(Map.entry(
                        pay + " returns " + audit,
                        holdsKey.and(row -> row.equals(audit) && row.number() == pay.cents())));
            } else if (failure instanceof KeyReusedException) {
                history.seen.add("rejected: key");
                claims.add(Map.entry(
                        pay + " is rejected",
                        holdsKey.and(row -> row.number() != pay.cents() && row.token() <= lastToken)));
            }
            boolean isFinal = failure instanceof CommandFailedException
                    || failure instanceof CommandRejectedException
                    || failure instanceof KeyReusedException;
            history.require(failure == null || isFinal || failure instanceof RaftException, pay + ": " + failure);
            if (isFinal || (failure instanceof RaftException known && known.hadNoEffect())) {
                calls.merge(pay, -1, Integer::sum);
            }
        });
    }

    void check(List<Audit> audits) {
        claims.forEach(claim -> assertThat(audits).as(claim.getKey()).anyMatch(claim.getValue()));
        Map<String, Audit> keys = new HashMap<>();
        Set<Integer> items = new HashSet<>(List.of(0, 2, 4, 6, 8, 10));
        long lastPeriod = 0;
        for (int i = 0; i < audits.size(); i++) {
            Audit row = audits.get(i);
            if (row.kind() == Kind.PAY) {
                Audit earlier = keys.put(row.subject(), row);
                history.require(
                        earlier == null || row.millis() >= earlier.millis() + keyMillis,
                        row + " has run within the lifetime of " + earlier);
                history.require(
                        calls.merge(new Pay(row.subject(), row.number()), -1, Integer::sum) >= 0, row + " has no call");
                history.seen.add(earlier == null ? "key" : "expired key");
                boolean _ = items.add(BankServices.itemOf(row)) || items.remove(BankServices.itemOf(row));
            } else if (row.kind() == Kind.TICK) {
                long period = (row.millis() - audits.getFirst().millis()) / BankServices.PERIOD_MILLIS;
                history.require(period > lastPeriod, row + " is early, or the second run in its period");
                history.seen.add(period > lastPeriod + 1 ? "missed period" : "repetition");
                lastPeriod = period;
            } else if (row.kind() == Kind.START) {
                checkJob(row, new HashSet<>(items), audits.subList(i + 1, audits.size()));
            }
        }
    }

    private void checkJob(Audit start, Set<Integer> lasting, List<Audit> later) {
        List<Audit> own = later.stream()
                .filter(row -> row.subject().equals(start.subject()))
                .toList();
        List<Audit> visits =
                own.stream().takeWhile(row -> row.kind() == Kind.VISIT).toList();
        assertThat(own.subList(visits.size(), own.size()))
                .as("the end of %s", start)
                .extracting(Audit::kind)
                .containsExactly(Kind.FINISH);
        later.subList(0, later.indexOf(own.getLast())).stream()
                .filter(row -> row.kind() == Kind.PAY)
                .forEach(row -> lasting.remove(BankServices.itemOf(row)));
        List<Integer> visited = visits.stream().map(Audit::number).toList();
        history.require(
                visited.containsAll(lasting) && Set.copyOf(visited).size() == visited.size(),
                start + " has visited " + visited + ", and these rows have lasted: " + lasting);
        long leaderships = visits.stream()
                .map(row -> runs.get((int) row.token() - 1))
                .distinct()
                .count();
        history.seen.add(leaderships > 1 ? "job across a failover" : "job");
    }
}
