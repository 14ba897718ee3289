package io.jangada.spring;

import io.jangada.api.error.RaftException;
import io.jangada.coordination.Coordination;
import io.jangada.coordination.SharedMap;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The locks of ShedLock as entries of a map. Its contract has fixed times, which also hold after the death of the
 * holder, so the entries end with a time and not with a lease.
 *
 * <p>ShedLock computes the ends from the clock of this machine. The entries have them in the time of the group.
 */
final class ShedLockAdapter implements ExtensibleLockProvider, SkippedJobs, AutoCloseable {
    private final Coordination coordination;
    private final SharedMap locks;
    private final Supplier<Instant> groupTime;
    private final String instance;
    private final Duration gracePeriod;
    private final Map<String, Instant> skipped = new ConcurrentHashMap<>();
    private volatile boolean watchesRestores;

    /** The attempts and runs in progress. The lock of this object guards both fields. */
    private final Set<Held> running = new HashSet<>();

    private volatile boolean closed;

    ShedLockAdapter(Coordination coordination, Supplier<Instant> groupTime, Duration gracePeriod) {
        this.coordination = coordination;
        this.groupTime = groupTime;
        this.gracePeriod = gracePeriod;
        this.locks = coordination.map("shedlock");
        this.instance = coordination.instanceName();
    }

    private String entry(Instant end) {
        return end + " " + UUID.randomUUID() + " " + instance;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        if (closed) {
            return Optional.empty();
        }
        Held lock = new Held(configuration);
        synchronized (this) {
            if (closed) {
                return Optional.empty();
            }
            running.removeIf(Held::isOver);
            running.add(lock);
        }
        boolean acquired = false;
        try {
            if (!watchesRestores) {
                // The group records rollbacks only after the first call.
                var _ = coordination.sinceRestore();
                watchesRestores = true;
            }
            acquired = lock.acquire() && lock.confirm();
            return acquired ? Optional.of(lock) : Optional.empty();
        } finally {
            if (!acquired) {
                finished(lock);
            }
        }
    }

    @Override
    public Map<String, Instant> skippedUntil() {
        return Map.copyOf(skipped);
    }

    private synchronized void finished(Held lock) {
        running.remove(lock);
        notifyAll();
    }

    /** Skips further runs, and waits for those on other threads, so that they can still unlock. */
    @Override
    public synchronized void close() {
        closed = true;
        running.removeIf(lock -> lock.isOver() || lock.thread.equals(Thread.currentThread()));
        long deadlineNanos = System.nanoTime() + gracePeriod.toNanos();
        try {
            while (!running.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        running.forEach(lock -> LoggerFactory.getLogger(Coordination.class)
                .warn(
                        "The job {} still runs, so its lock lasts until lockAtMostFor."
                                + " Raise jangada-coordination.grace-period",
                        lock.name));
    }

    private final class Held extends AbstractSimpleLock {
        private final Thread thread = Thread.currentThread();
        private final String name;
        private final String own;

        /** The time of the group at the start, and the monotonic clock after the answer. */
        private final Instant start;

        private final long startNanos;

        /** The time of the group minus the clock of this machine. A slow answer only makes the lock last longer. */
        private final Duration offset;

        private final Instant atMostUntil;

        /** The values that the entry can have: its own, and those of extensions with an unknown outcome. */
        private final List<String> values = new CopyOnWriteArrayList<>();

        Held(LockConfiguration configuration) {
            super(configuration);
            this.name = LockNames.of(configuration.getName());
            Instant asked = ClockProvider.now();
            this.start = groupTime.get();
            this.startNanos = System.nanoTime();
            this.offset = Duration.between(asked, start);
            this.atMostUntil = configuration.getLockAtMostUntil().plus(offset);
            this.own = entry(atMostUntil);
            values.add(own);
        }

        private boolean hasPassed(Instant time) {
            return !time.isAfter(start.plusNanos(System.nanoTime() - startNanos));
        }

        private boolean hasEnded(String entry) {
            return hasPassed(Instant.parse(entry.substring(0, entry.indexOf(' '))));
        }

        boolean isOver() {
            return hasPassed(atMostUntil);
        }

        /** Keeps the new entry, unless a restore can have removed that of a run which is still in progress. */
        boolean confirm() {
            try {
                Duration atMost = lockConfiguration.getLockAtMostFor();
                Duration rest = atMost.minus(coordination.sinceRestore().orElse(atMost));
                if (rest.isNegative() || rest.isZero()) {
                    skipped.remove(name);
                    return true;
                }
                skipped.put(name, start.plus(rest));
                LoggerFactory.getLogger(Coordination.class)
                        .info(
                                "The job {} is skipped for {} more, because a run from before the restore can still"
                                        + " hold its lock. Wait, or stop that run and call Coordination.endWait()",
                                name,
                                rest);
                locks.compareAndSet(name, own, null);
                return false;
            } catch (RaftException e) {
                locks.compareAndSetLater(name, own, null);
                throw e;
            }
        }

        boolean acquire() {
            SharedMap ending = locks.until(atMostUntil);
            try {
                String other = ending.putIfAbsent(name, own);
                // The group removes an entry a little after its end, at any time between these requests.
                while (other != null && hasEnded(other)) {
                    locks.compareAndSet(name, other, null);
                    other = ending.putIfAbsent(name, own);
                }
                return other == null && !isOver();
            } catch (RaftException e) {
                if (!e.hadNoEffect()) {
                    locks.compareAndSetLater(name, own, null);
                }
                throw e;
            }
        }

        @Override
        protected void doUnlock() {
            Instant end = lockConfiguration.getLockAtLeastUntil().plus(offset);
            String rest = hasPassed(end) ? null : entry(end);
            try {
                replace(end, rest);
            } catch (RaftException e) {
                values.forEach(value -> locks.until(end).compareAndSetLater(name, value, rest));
            } finally {
                finished(this);
            }
        }

        /** Tries the oldest value first, because a late extension only replaces a value by a later one. */
        private boolean replace(Instant end, @Nullable String next) {
            return values.stream().anyMatch(value -> locks.until(end).compareAndSet(name, value, next));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
            Held next = new Held(configuration);
            boolean extended;
            try {
                extended = !values.stream().allMatch(next::hasEnded)
                        && replace(next.atMostUntil, next.own)
                        && !next.isOver();
            } catch (RaftException e) {
                if (!e.hadNoEffect()) {
                    values.add(next.own);
                }
                throw e;
            }
            synchronized (ShedLockAdapter.this) {
                finished(this);
                return extended && running.add(next) ? Optional.of(next) : Optional.empty();
            }
        }
    }
}
