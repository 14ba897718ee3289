package io.jangada.verify.history;

import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients of a simulated cluster, and their end after healing: all leases must expire, and then each watcher must
 * receive all changes until then.
 */
final class KvLoad {
    private static final int REQUESTS = 300;
    private static final int WATCHERS = 5;

    private final KvCluster cluster;
    private final ClientTime time;
    private final SimRandom chance;
    private final long timeoutNanos;
    private final long thinkNanos;
    private final KvClients clients;
    private final List<KvWatcher> watchers = new ArrayList<>();
    /** The members that have answered a linearizable read after the last lease had ended. */
    private final Set<KvMember> upToDate = new LinkedHashSet<>();

    private long finalRevision;

    KvLoad(KvCluster cluster, ClientTime time, SimRandom chance, FaultPlan plan) {
        this.cluster = cluster;
        this.time = time;
        this.chance = chance;
        this.timeoutNanos = plan.timing().electionTimeoutMaxNanos();
        this.thinkNanos = plan.chaosNanos() / REQUESTS;
        for (int number = 0; number < WATCHERS; number++) {
            WatchedRange range = number == 0 ? WatchedRange.ALL : chance.pick(List.of(WatchedRange.values()));
            Endpoint.WatchOptions options =
                    new Endpoint.WatchOptions(range, WatchRecord.Filter.NONE, number == 0 || chance.chance(0.5));
            watchers.add(new KvWatcher(number, options, time, chance, this::member, 50 * thinkNanos));
        }
        this.clients = new KvClients(
                time,
                chance,
                new KvClients.Times(thinkNanos, 6 * timeoutNanos),
                this::member,
                watchers.get(0)::lastRevision);
    }

    /** Returns a random member, at the end one that has all changes. */
    private Endpoint member() {
        KvMember member = chance.pick(upToDate.isEmpty() ? cluster.members() : List.copyOf(upToDate));
        return new SimEndpoint(member, time, chance, 1 + thinkNanos / 2);
    }

    void start() {
        clients.start();
        watchers.get(0).start(2);
        for (KvWatcher watcher : watchers.subList(1, WATCHERS)) {
            time.after(chance.exponential(20 * timeoutNanos), () -> watcher.start(chance.chance(0.5) ? 0 : 2));
        }
    }

    void healed() {
        clients.stop();
        readEverywhere();
    }

    /** Sends a linearizable read to each member, and repeats this. */
    private void readEverywhere() {
        for (KvMember member : cluster.members()) {
            member.node().readBarrier().whenComplete((index, failure) -> {
                if (failure == null) {
                    time.after(0, () -> answered(member));
                }
            });
        }
        time.after(timeoutNanos, this::readEverywhere);
    }

    private void answered(KvMember member) {
        if (clients.isDone() && member.store().leases().ids().isEmpty()) {
            if (upToDate.isEmpty()) {
                finalRevision = member.store().revision();
            }
            if (upToDate.add(member)) {
                watchers.forEach(KvWatcher::reconnect);
            }
        }
    }

    String reasonToWait() {
        if (finalRevision == 0) {
            return "clients wait for responses, or leases have not ended";
        }
        List<KvWatcher> late = watchers.stream()
                .filter(watcher -> watcher.lastRevision() < finalRevision)
                .toList();
        return late.isEmpty() ? "" : late.size() + " watchers have not received revision " + finalRevision;
    }

    /** Returns the observations of all clients. */
    History history() {
        List<WatchRecord> records =
                watchers.stream().flatMap(watcher -> watcher.records().stream()).toList();
        return new History(clients.writes(), records, clients.leaseCalls(), clients.compactRevision());
    }

    /** Returns a sentence if two members have applied the same entries and differ. */
    List<String> differences() {
        List<String> differences = new ArrayList<>();
        Map<Long, KvMember> byIndex = new HashMap<>();
        for (KvMember member : cluster.members()) {
            KvMember other = byIndex.putIfAbsent(member.store().lastApplied(), member);
            if (other != null && other.store().stateHash() != member.store().stateHash()) {
                differences.add("the stores of " + other.name() + " and " + member.name() + " differ after entry "
                        + member.store().lastApplied());
            }
        }
        return differences;
    }
}
