package io.jangada.server.command;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Requests one collection when a burst of work has ended, after which G1 returns the unused heap to the system.
 *
 * <p>G1's own periodic collection would repeat without end, and each one takes seconds of CPU time in a large store.
 */
final class HeapRelease {

    private static final long CHECK_SECONDS = 5;

    /** A burst has ended after this many checks without a collection. The store has dropped its cached values then. */
    private static final int QUIET_CHECKS = 5;

    /** The few collections of a light load do not enlarge the heap. */
    private static final int BURST_COLLECTIONS = 8;

    private long collections;
    private int quietChecks;

    /** The number of collections at the end of the last release. */
    private long released;

    /** Starts the checks. They affect the whole JVM, so only a process that runs nothing but Jangada may call this. */
    static void begin() {
        new HeapRelease().checkLater();
    }

    private void checkLater() {
        CompletableFuture.delayedExecutor(CHECK_SECONDS, TimeUnit.SECONDS).execute(() -> {
            if (isDue(countCollections()) && isConcurrent()) {
                System.gc();
                done(countCollections());
            }
            checkLater();
        });
    }

    /** Records a check, and returns whether a burst has ended. */
    boolean isDue(long count) {
        quietChecks = count == collections ? quietChecks + 1 : 0;
        collections = count;
        return quietChecks >= QUIET_CHECKS && count - released >= BURST_COLLECTIONS;
    }

    void done(long count) {
        released = count;
    }

    private static long countCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Any other collection would stop the server, and could cause an election. */
    private static boolean isConcurrent() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm.getVMOption("UseG1GC").getValue().equals("true")
                && jvm.getVMOption("ExplicitGCInvokesConcurrent").getValue().equals("true");
    }
}
