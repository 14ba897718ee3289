package io.jangada.testkit.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Searches each world completely. {@code -Dexplore=PREFIX} selects worlds. */
class WorldsTest {
    private static final int REPLAYS = 20;

    @TestFactory
    Stream<DynamicTest> noScheduleWithinTheSmallBoundsBreaksARule() {
        List<World> all = selected(false);
        int count = Math.min(all.size(), Seeds.count(all.size()));
        return IntStream.range(0, count)
                .mapToObj(i -> all.get(i * all.size() / count))
                .map(world -> DynamicTest.dynamicTest(
                        world.name(), () -> assertThat(search(world)).isPositive()));
    }

    @Test
    void eachSubjectHasAWorld() {
        assertThat(Worlds.named("all", false).stream()
                        .map(world -> world.name().split("-")[0])
                        .distinct())
                .containsExactlyElementsOf(Worlds.subjects());
    }

    static List<World> selected(boolean large) {
        return Worlds.named(System.getProperty("explore", "all"), large);
    }

    /** Returns the number of states. */
    static int search(World world) {
        Search search = new Search(world);
        Counterexample found = search.run();
        if (found != null) {
            throw new AssertionError(found.finding().description() + "\n" + found.scenario());
        }
        // A real group, without copies, caches and rounded times, must reach the same states.
        for (long i = 1; i <= REPLAYS; i++) {
            int state = (int) ((search.states() - 1) * i / REPLAYS);
            assertThat(search.replays(state))
                    .as("state %d of %s replays", state, world)
                    .isTrue();
        }
        return search.states();
    }
}
