package io.jangada.testkit.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Searches two worlds at a time within their large bounds, and prints a table of the worlds. It needs the heap. */
@Tag("long")
@Isolated
class LargeWorldsTest {
    private record Row(World world, int states, double seconds) {}

    @Test
    void noScheduleWithinTheLargeBoundsBreaksARule() throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            long start = System.nanoTime();
            List<Future<Row>> rows = new ArrayList<>();
            WorldsTest.selected(true).forEach(world -> rows.add(threads.submit(() -> search(world))));
            long states = 0;
            for (Future<Row> future : rows) {
                Row row = future.get();
                print("`" + row.world() + "`", row.world().bounds(), row.states(), row.seconds());
                states += row.states();
            }
            print("all", "two worlds at a time", states, secondsSince(start));
        } finally {
            threads.shutdownNow();
        }
    }

    private static Row search(World world) {
        long start = System.nanoTime();
        return new Row(world, WorldsTest.search(world), secondsSince(start));
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static void print(String world, String bounds, long states, double seconds) {
        System.out.printf(Locale.ROOT, "| %s | %s | %,d | %.1f |%n", world, bounds, states, seconds);
    }
}
