package io.jangada.core;

import io.jangada.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random scenarios. A failure names its seed and prints the commands as a scenario file. */
class RandomScenariosTest {

    private static void run(int from, int to) {
        for (long seed = from; seed < from + Seeds.count(to - from); seed++) {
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
