package io.jangada.server.command;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Requests one collection when a burst of work has ended, after which G1 returns the unused heap to the system.
 *
 * <p>G1's own periodic collection would repeat without end, and each one takes seconds of CPU time in a large store.
 */
final class HeapRelease {

    private static final long CHECK_SECONDS = 5;

    /** Collections are counted over this many checks. After as long, the store has dropped its cached values. */
    private static final int PERIOD_CHECKS = 5;

    /** The collections of a period from which on it is a burst, and up to which it is quiet. */
    private static final int BURST = 4;

    private static final int QUIET = 2;

    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MOST_FREE = "MaxHeapFreeRatio";

    /** The numbers of collections at the checks of the last period. */
    private final Deque<Long> counts = new ArrayDeque<>(List.of(0L));

    private boolean hadBurst;

    /** Starts the checks. They affect the whole JVM, so only a process that runs nothing but Jangada may call this. */
    static void begin() {
        new HeapRelease().checkLater();
    }

    private void checkLater() {
        CompletableFuture.delayedExecutor(CHECK_SECONDS, TimeUnit.SECONDS).execute(() -> {
            if (isDue(countCollections())) {
                collect();
            }
            checkLater();
        });
    }

    /** Records a check, and returns whether a burst has ended. */
    boolean isDue(long count) {
        counts.addLast(count);
        long recent = count - counts.getFirst();
        hadBurst |= recent >= BURST;
        if (counts.size() <= PERIOD_CHECKS) {
            return false;
        }
        counts.removeFirst();
        boolean due = hadBurst && recent <= QUIET;
        if (due) {
            // The requested collection is no burst.
            counts.clear();
            hadBurst = false;
        }
        return due;
    }

    static long countCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private static void collect() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        // Any other collection would stop the server, and could cause an election.
        if (!Stream.of("UseG1GC", "ExplicitGCInvokesConcurrent")
                .allMatch(name -> jvm.getVMOption(name).getValue().equals("true"))) {
            return;
        }
        String least = jvm.getVMOption(LEAST_FREE).getValue();
        String most = jvm.getVMOption(MOST_FREE).getValue();
        // G1 keeps up to 70 % of its heap free. With less, a busy server would collect continuously.
        jvm.setVMOption(LEAST_FREE, "0");
        jvm.setVMOption(MOST_FREE, "30");
        System.gc();
        jvm.setVMOption(MOST_FREE, most);
        jvm.setVMOption(LEAST_FREE, least);
    }
}
