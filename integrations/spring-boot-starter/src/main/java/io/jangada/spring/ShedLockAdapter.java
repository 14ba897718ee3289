package io.jangada.spring;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.SharedMap;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * The locks of ShedLock as entries of a map. Its contract has fixed times, which also hold after the death of the
 * holder, so the entries end with a time and not with a lease.
 */
final class ShedLockAdapter implements ExtensibleLockProvider {
    private final SharedMap locks;
    private final String instance;

    ShedLockAdapter(Coordination coordination) {
        this.locks = coordination.map("shedlock");
        this.instance = coordination.instanceName();
    }

    private String entry(Instant end) {
        return end + " " + UUID.randomUUID() + " " + instance;
    }

    private static boolean hasEnded(String entry) {
        return !Instant.parse(entry.substring(0, entry.indexOf(' '))).isAfter(ClockProvider.now());
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Instant end = configuration.getLockAtMostUntil();
        String own = entry(end);
        String other = locks.until(end).putIfAbsent(configuration.getName(), own);
        // The group removes an entry a little after its end, at any time between these requests.
        while (other != null && hasEnded(other)) {
            locks.compareAndSet(configuration.getName(), other, null);
            other = locks.until(end).putIfAbsent(configuration.getName(), own);
        }
        return other == null ? Optional.of(new Held(configuration, own)) : Optional.empty();
    }

    private final class Held extends AbstractSimpleLock {
        private final String own;

        Held(LockConfiguration configuration, String own) {
            super(configuration);
            this.own = own;
        }

        @Override
        protected void doUnlock() {
            Instant end = lockConfiguration.getLockAtLeastUntil();
            locks.until(end)
                    .compareAndSet(
                            lockConfiguration.getName(), own, end.isAfter(ClockProvider.now()) ? entry(end) : null);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            String extended = entry(next.getLockAtMostUntil());
            return !hasEnded(own) && locks.until(next.getLockAtMostUntil()).compareAndSet(next.getName(), own, extended)
                    ? Optional.of(new Held(next, extended))
                    : Optional.empty();
        }
    }
}
