package io.jangada.kv.lease;

import io.jangada.kv.model.Lease;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.RestoreState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The remaining time of each lease of a store.
 *
 * <p>Every node measures it from the moment when it applies the grant or the last renewal. So each new leader knows it,
 * and the log contains no times. A lease never expires early:
 *
 * <ul>
 *   <li>After a restart or a restored snapshot, each lease has its whole time again.
 *   <li>One second after the last {@linkplain #tick tick}, the time stops. When it continues, the owners get three
 *       seconds to renew their leases.
 *   <li>The leader proposes to revoke an expired lease. The proposal names the last renewal that the leader has seen
 *       and has no effect after a later one.
 * </ul>
 *
 * <p>Call {@link #expired} or {@link #tick} at least each second while renewals can be served. Thread-safe.
 */
public final class LeaseTimes {
    /** The time after which a proposal to revoke a lease counts as lost. */
    private static final long RETRY_NANOS = 3_000_000_000L;

    /** The time for renewals after the clock has stopped. */
    private static final long GRACE_NANOS = 3_000_000_000L;

    /** A lease that ended so long ago is not postponed again. Otherwise, repeated elections would keep it alive. */
    private static final long MAX_OVERDUE_NANOS = 12_000_000_000L;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final LeaseClock clock;
    private final HeldLeases held = new HeldLeases();
    private final Map<Long, Countdown> countdowns = new ConcurrentHashMap<>();
    /** Each lease is in the queue once. A renewal does not move it: it is moved when its old time comes. */
    private final TreeSet<Countdown> queue =
            new TreeSet<>(Comparator.comparingLong(Countdown::queuedUntil).thenComparingLong(Countdown::id));

    private long postponedUntil;
    /** Until {@code postponedUntil}, only leases that ended up to this time expire. */
    private long overdueUntil;

    private long queueChanges;

    /** The epoch whose wait for the holders of lost leases runs, or 0. */
    private long waitingEpoch;

    private long waitEnd;

    /** The state before the latest batch. Only it shows which leases an earlier wait has left without holders. */
    private RestoreState previous = RestoreState.NONE;

    /** Creates an empty collection with a source of nanoseconds that never goes back. */
    public LeaseTimes(LongSupplier nanoClock) {
        this.clock = new LeaseClock(nanoClock);
    }

    /** The remaining time of one lease. */
    private static final class Countdown {
        private Lease lease;
        private long end;
        private long queuedUntil;

        Countdown(Lease lease, long now) {
            this.lease = lease;
            renew(lease, now);
            this.queuedUntil = end;
        }

        void renew(Lease renewed, long now) {
            lease = renewed;
            end = endOf(renewed.ttlSeconds(), now);
        }

        long queuedUntil() {
            return queuedUntil;
        }

        long id() {
            return lease.id();
        }
    }

    private static long endOf(long seconds, long now) {
        // The longest time to live is 285 years, near the end of the range.
        return now + Math.min(seconds * NANOS_PER_SECOND, Long.MAX_VALUE - now);
    }

    /** Starts or ends the wait for the holders of lost leases. Like a lease, it has its whole time after a restart. */
    public synchronized void awaitHolders(RestoreState state) {
        if (state.waitSeconds() == 0 && waitingEpoch != 0) {
            waitingEpoch = 0;
            held.waitEnded();
        } else if (state.waitSeconds() != 0 && waitingEpoch != state.epochIndex()) {
            waitingEpoch = state.epochIndex();
            countHeld(state.leaseSeconds());
            // A backup can record a long lease that has ended.
            waitEnd = endOf(Math.min(state.waitSeconds(), longestHeldSeconds()), clock.nanos());
        }
        previous = state;
    }

    private void countHeld(long longestSeconds) {
        held.continueFrom(
                previous, longestSeconds, countdowns.values().stream().map(each -> each.lease), clock.nanos());
    }

    /** Returns the rest of that wait in seconds, rounded up; −1 if there is no wait. */
    public synchronized long remainingWaitSeconds() {
        return waitingEpoch == 0 ? -1 : -Math.floorDiv(Math.min(0, clock.nanos() - waitEnd), NANOS_PER_SECOND);
    }

    /** Returns the longest time to live of the {@linkplain HeldLeases leases that can hold a lock}. */
    public synchronized long longestHeldSeconds() {
        return held.longestSeconds(clock.nanos());
    }

    /** Replaces all leases; each gets its whole time. */
    public synchronized void reset(Collection<Lease> leases, RestoreState state) {
        countdowns.clear();
        queue.clear();
        leases.forEach(this::changed);
        previous = state;
        awaitHolders(state);
        countHeld(state.leaseSeconds());
    }

    /** Starts the time of a lease that was granted or renewed, or ends the time of a revoked one (entry 0). */
    public synchronized void changed(Lease lease) {
        if (lease.renewedAt() == 0) {
            Countdown ended = countdowns.remove(lease.id());
            if (ended != null) {
                queue.remove(ended);
                held.ended(ended.lease);
            }
            return;
        }
        long now = clock.nanos();
        Countdown known = countdowns.get(lease.id());
        held.used(lease, known != null, now);
        if (known == null) {
            Countdown fresh = new Countdown(lease, now);
            countdowns.put(lease.id(), fresh);
            enqueue(fresh);
        } else {
            known.renew(lease, now);
            if (known.end < known.queuedUntil) {
                // The ID was revoked and granted again with a shorter time.
                queue.remove(known);
                known.queuedUntil = known.end;
                enqueue(known);
            }
        }
    }

    /** Records the leases that a batch of commands has changed, and whether it reports waiting renewals. */
    public void changed(Collection<Lease> leases, boolean renewalsWait) {
        leases.forEach(this::changed);
        if (renewalsWait) {
            awaitRenewals();
        }
    }

    private void enqueue(Countdown countdown) {
        queue.add(countdown);
        queueChanges++;
    }

    /** Returns how many times a lease was added to the queue, for tests of the cost. */
    synchronized long queueChanges() {
        return queueChanges;
    }

    synchronized int queueLength() {
        return queue.size();
    }

    /** Returns how long the lease lasts without a renewal, in seconds, rounded down; −1 if there is no such lease. */
    public synchronized long remainingSeconds(long id) {
        Countdown countdown = countdowns.get(id);
        return countdown == null ? -1 : Math.max(0, countdown.end - clock.nanos()) / NANOS_PER_SECOND;
    }

    /** Returns a lease, or null if there is none with this ID. */
    public synchronized @Nullable Lease find(long id) {
        Countdown countdown = countdowns.get(id);
        return countdown == null ? null : countdown.lease;
    }

    /** Returns whether there is no lease. */
    public synchronized boolean isEmpty() {
        return countdowns.isEmpty();
    }

    /** Returns the number of leases. Each put calls this, so it takes no lock. */
    public int count() {
        return countdowns.size();
    }

    /** Returns the IDs of all leases. */
    public synchronized List<Long> ids() {
        return countdowns.keySet().stream().sorted().toList();
    }

    /**
     * Lets no lease expire for at least this time, unless it ended more than 12 seconds ago. Call this when this node
     * becomes the leader: during the election, no owner could renew a lease.
     */
    public synchronized void postpone(long nanos) {
        long now = clock.nanos();
        postponedUntil = Math.max(postponedUntil, now + nanos);
        overdueUntil = now - MAX_OVERDUE_NANOS;
    }

    /** {@linkplain #postpone Postpones} the expiry by three seconds, in which delayed renewals can arrive. */
    public void awaitRenewals() {
        postpone(GRACE_NANOS);
    }

    /** Lets the time pass for another second. */
    public synchronized void tick() {
        if (clock.tick()) {
            awaitRenewals();
        }
    }

    /** Returns requests to revoke expired leases, for the leader to propose. They repeat after three seconds. */
    public synchronized List<LeaseRevokeRequest> expired(int limit) {
        tick();
        long now = clock.nanos();
        long due = now < postponedUntil ? overdueUntil : now;
        List<LeaseRevokeRequest> expired = new ArrayList<>();
        while (expired.size() < limit && !queue.isEmpty() && queue.first().queuedUntil <= due) {
            Countdown first = queue.first();
            queue.remove(first);
            if (first.end <= due) {
                expired.add(new LeaseRevokeRequest(first.lease.id(), first.lease.renewedAt()));
                first.queuedUntil = now + RETRY_NANOS;
            } else {
                first.queuedUntil = first.end;
            }
            enqueue(first);
        }
        return expired;
    }
}
