package io.jangada.core;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random scenarios. A failure names its seed and prints the commands as a scenario file. */
class RandomScenariosTest {

    private static void run(long from, long to) {
        for (long seed = from; seed < to; seed++) {
            new RandomScenario(seed).run();
        }
    }

    @Test
    void aFew() {
        run(0, Boolean.getBoolean("jangada.long") ? 150 : 50);
    }

    @Test
    @Tag("long")
    void thousands() {
        run(1_000, 6_000);
    }
}
