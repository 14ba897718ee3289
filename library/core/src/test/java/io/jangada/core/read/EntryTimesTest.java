package io.jangada.core.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.seeds.Seeds;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EntryTimesTest {

    @Test
    void anEntryBetweenTwoMarksGetsTheEarlierTime() {
        EntryTimes times = new EntryTimes(10);
        times.created(4, 100);
        times.created(5, 109);
        times.created(6, 110);
        assertThat(times.createdSince(3)).isEmpty();
        assertThat(times.createdSince(4)).hasValue(100);
        assertThat(times.createdSince(5)).hasValue(100);
        assertThat(times.createdSince(6)).hasValue(110);
        assertThat(times.createdSince(60)).hasValue(110);
    }

    @Test
    void anEntryBeforeAllMarksHasNoTime() {
        EntryTimes times = new EntryTimes(1);
        for (int i = 1; i <= 65; i++) {
            times.created(i, i);
        }
        assertThat(times.createdSince(1)).isEmpty();
        assertThat(times.createdSince(2)).hasValue(2);
    }

    /**
     * The returned time is never later than the time of the entry. For recent entries, it is at most one interval
     * earlier.
     */
    @Test
    void isNeverLaterThanTheEntry() {
        for (long seed = 0; seed < Seeds.count(500); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            EntryTimes times = new EntryTimes(8);
            TreeMap<Long, Long> truth = new TreeMap<>();
            long now = random.nextLong();
            for (long index = 1; index <= 40; index++) {
                now += random.nextInt(12);
                times.created(index, now);
                truth.put(index, now);
            }
            truth.forEach((index, madeAt) -> {
                long told = times.createdSince(index).orElseThrow();
                assertThat(madeAt - told).isBetween(0L, 7L);
            });
        }
    }
}
