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
    private final LockClients locks;
    private final Overwriters overwriters;
    private final List<ServiceClient> others;
    private final List<KvWatcher> watchers = new ArrayList<>();
    /** The members that have answered a linearizable read after the last lease had ended. */
    private final Set<KvMember> upToDate = new LinkedHashSet<>();

    private final EqualWatches equalWatches = new EqualWatches();

    private long finalRevision;

    KvLoad(KvCluster cluster) {
        FaultPlan plan = cluster.plan();
        this.cluster = cluster;
        this.time = cluster;
        this.chance = cluster.chance();
        this.timeoutNanos = plan.timing().electionTimeoutMaxNanos();
        this.thinkNanos = plan.chaosNanos() / REQUESTS;
        for (int number = 0; number < WATCHERS; number++) {
            WatchedRange range = number == 0 ? WatchedRange.ALL : chance.pick(List.of(WatchedRange.values()));
            Endpoint.WatchOptions options = new Endpoint.WatchOptions(
                    range,
                    number == 0 ? WatchRecord.Filter.NONE : chance.pick(List.of(WatchRecord.Filter.values())),
                    number == 0 || chance.chance(0.5));
            watchers.add(new KvWatcher(number, options, time, chance, this::member, 50 * thinkNanos));
        }
        this.clients = new KvClients(
                time,
                chance,
                new KvClients.Times(thinkNanos, 6 * timeoutNanos),
                this::member,
                watchers.get(0)::lastRevision);
        this.locks = new LockClients(cluster);
        AccessClients access = new AccessClients(cluster);
        StateReaders readers = new StateReaders(cluster, clients::compactRevision);
        this.overwriters = new Overwriters(cluster, access);
        this.others = List.of(locks, access, readers, new OperatorClient(cluster), overwriters);
        cluster.whenRebuilding(member -> readers.pause(chance.pick(List.of(0.0, 0.01, 1.0)), () -> {
            readers.read(member);
            access.readAnonymously(member);
        }));
    }

    /** Returns a random member, at the end one that has all changes. */
    private Endpoint member() {
        KvMember member = upToDate.isEmpty() ? cluster.pick() : chance.pick(List.copyOf(upToDate));
        return new GrpcEndpoint(member.name(), new SimConnection(member, cluster, SimCall.ROOT, 0), time);
    }

    void start() {
        clients.start();
        others.forEach(ServiceClient::start);
        watchers.get(0).start(2);
        for (KvWatcher watcher : watchers.subList(1, WATCHERS)) {
            time.after(chance.exponential(20 * timeoutNanos), () -> watcher.start(chance.chance(0.5) ? 0 : 2));
        }
    }

    void healed() {
        clients.stop();
        others.forEach(ServiceClient::stop);
        readEverywhere();
        if (chance.chance(0.25)) {
            KvMember member = cluster.pick();
            equalWatches.start(
                    new SimConnection(member, cluster, SimCall.ROOT, 0),
                    member.store().revision() + 1,
                    () -> cluster.members().contains(member));
        }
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
        if (clients.isDone()
                && overwriters.isDone()
                && member.store().leases().ids().stream().allMatch(LockClients::owns)) {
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
                .filter(watcher -> watcher.ending().isEmpty() && watcher.lastRevision() < finalRevision)
                .toList();
        return late.isEmpty()
                ? equalWatches.reasonToWait()
                : late.size() + " watchers have not received revision " + finalRevision;
    }

    /** Returns a sentence for each watch that an error has ended. */
    List<String> endedWatches() {
        return watchers.stream().flatMap(watcher -> watcher.ending().stream()).toList();
    }

    /** Returns the observations of all clients. */
    History history() {
        List<WatchRecord> records = new ArrayList<>(List.of(cluster.changes().asWatch()));
        watchers.forEach(watcher -> records.addAll(watcher.records()));
        List<Write> writes = new ArrayList<>(clients.writes());
        writes.add(locks.possibleDeletions());
        return new History(
                writes, records, clients.leaseCalls(), cluster.changes().compactRevision());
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
