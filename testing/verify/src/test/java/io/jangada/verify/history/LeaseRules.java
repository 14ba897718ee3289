package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import io.jangada.verify.history.LeaseCall.Kind;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that no lease ends early, that all its keys disappear in one revision, and that none exists after that.
 *
 * <p>A lease has ended if one of its keys was deleted without a request of a client, or if a response says so.
 */
final class LeaseRules {
    private static final double NANOS_PER_SECOND = 1e9;

    private final History history;
    private final Revisions revisions;
    private final Clocks clocks;
    private final List<String> violations;
    /** The revision in which each lease has ended, or in which a client learned of its end. */
    private final Map<Long, Long> ends = new HashMap<>();

    private final Map<Long, Set<Bytes>> attached = new HashMap<>();

    /**
     * The times of a cluster.
     *
     * @param drift the largest difference between the speed of a member's clock and that of the clients, as a fraction
     * @param elections the times of the known elections, in order
     * @param graceNanos the time after an election in which the owners can renew their leases
     */
    record Clocks(double drift, List<Long> elections, long graceNanos) {}

    LeaseRules(History history, Revisions revisions, Clocks clocks, List<String> violations) {
        this.history = history;
        this.revisions = revisions;
        this.clocks = clocks;
        this.violations = violations;
    }

    void check() {
        TreeMap<Long, Set<Long>> reported = new TreeMap<>();
        for (LeaseCall call : history.leaseCalls()) {
            if (call.isOver()) {
                reported.computeIfAbsent(call.revision(), _ -> new TreeSet<>()).add(call.lease());
                checkTime(call.lease(), call.answeredNanos(), "a client learned that it had ended");
            }
        }
        revisions.events().forEach((revision, events) -> {
            // These leases had ended before this revision.
            while (!reported.isEmpty() && reported.firstKey() < revision) {
                Map.Entry<Long, Set<Long>> first = reported.pollFirstEntry();
                first.getValue().forEach(lease -> ended(lease, first.getKey()));
            }
            replay(revision, events.values());
        });
        reported.forEach((revision, leases) -> leases.forEach(lease -> ended(lease, revision)));
    }

    private void replay(long revision, Collection<WatchEvent> events) {
        Set<Long> endedNow = new TreeSet<>();
        for (WatchEvent event : events) {
            Bytes key = event.kv().key();
            KeyValue before = event.prevKv();
            long lease = before == null ? 0 : before.lease();
            keysOf(lease).remove(key);
            if (event.deletion()) {
                if (!isRequested(revision, key)) {
                    endedNow.add(lease);
                }
            } else if (event.kv().lease() != 0) {
                keysOf(event.kv().lease()).add(key);
                Long end = ends.get(event.kv().lease());
                if (end != null) {
                    violations.add("revision " + revision + " attached " + key + " to lease "
                            + event.kv().lease() + ", which had ended by revision " + end);
                }
            }
        }
        for (long lease : endedNow) {
            if (lease == 0) {
                violations.add("revision " + revision + " deleted keys without a lease, but no client asked for that: "
                        + events);
            } else {
                ended(lease, revision);
                checkTime(lease, firstSeen(revision), "a client saw the deletion of its keys");
            }
        }
    }

    private Set<Bytes> keysOf(long lease) {
        return attached.computeIfAbsent(lease, _ -> new TreeSet<>());
    }

    /** Returns whether a client may have deleted the key in this revision. */
    private boolean isRequested(long revision, Bytes key) {
        return history.writes().stream()
                .filter(write -> write.revision() == revision || !write.isKnown())
                .flatMap(write -> write.changes().stream())
                .anyMatch(change -> change.value() == null && change.key().equals(key));
    }

    /** Checks the keys that exist after this revision. */
    private void ended(long lease, long revision) {
        ends.putIfAbsent(lease, revision);
        if (!keysOf(lease).isEmpty()) {
            violations.add("lease " + lease + " had ended by revision " + revision + ", but its keys " + keysOf(lease)
                    + " still existed then");
        }
    }

    /** Returns the first time at which a client knew this revision or a later one. */
    private long firstSeen(long revision) {
        long written = history.writes().stream()
                .filter(write -> write.revision() >= revision)
                .mapToLong(Write::answeredNanos)
                .min()
                .orElse(Long.MAX_VALUE);
        return history.watches().stream()
                .flatMap(watch -> watch.responses().stream())
                .filter(response -> response.revision() >= revision)
                .mapToLong(WatchRecord.Response::atNanos)
                .reduce(written, Math::min);
    }

    private void checkTime(long lease, long seenNanos, String how) {
        List<LeaseCall> calls = history.leaseCalls().stream()
                .filter(call -> call.lease() == lease && call.sentNanos() <= seenNanos)
                .toList();
        if (calls.stream().anyMatch(call -> call.kind() == Kind.REVOCATION)) {
            return;
        }
        for (LeaseCall call : calls) {
            double age = (seenNanos - call.sentNanos()) / NANOS_PER_SECOND;
            if (call.isAlive() && seenNanos < earliestEnd(call)) {
                violations.add(String.format(
                        "lease %d expired early: %s %.3f s after the client had sent a %s that gave it %d s",
                        lease, how, age, call.kind() == Kind.GRANT ? "grant" : "renewal", call.ttlSeconds()));
                return;
            }
        }
    }

    /** A lease that lives at an election gets the grace, until it is twelve seconds overdue. */
    private double earliestEnd(LeaseCall call) {
        double speed = 1 - clocks.drift();
        double expiry = call.sentNanos() + call.ttlSeconds() * NANOS_PER_SECOND * speed;
        double end = expiry;
        for (long election : clocks.elections()) {
            if (election < end) {
                end = Math.max(end, election + clocks.graceNanos() * speed);
            }
        }
        return Math.min(end, expiry + 12 * NANOS_PER_SECOND * speed);
    }
}
