package io.jangada.delays;

import java.util.Random;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Provokes races: if the property {@code jangada.test.delays} has a seed, each thread and each connection in the JVM of
 * the tests starts after a random delay. Nine of ten delays are below 10 ms, and the others are below 400 ms.
 */
public final class Delays implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        String seed = System.getProperty("jangada.test.delays");
        if (seed != null) {
            Random random = new Random(Long.parseLong(seed));
            StartHook.set(() -> sleep(random.nextInt(random.nextInt(10) == 0 ? 400 : 10)));
        }
    }

    private static void sleep(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
