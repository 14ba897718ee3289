package io.jangada.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.model.Bytes;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the index with a search through all ranges. */
class RangeIndexTest {

    @Test
    void theIndexFindsExactlyTheRangesThatContainTheKey() {
        for (int seed = 0; seed < Seeds.count(300); seed++) {
            Random random = new Random(seed);
            RangeIndex index = new RangeIndex();
            List<Subscribers> all = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                if (random.nextInt(3) == 0 && !all.isEmpty()) {
                    index.remove(all.remove(random.nextInt(all.size())));
                } else {
                    Subscribers added = new Subscribers(new Subscribers.Key(range(random), random.nextBoolean()));
                    all.add(added);
                    index.add(added);
                }
                for (int letter = 0; letter < 8; letter++) {
                    Bytes key = key(letter);
                    List<Subscribers> expected = all.stream()
                            .filter(one -> one.range().contains(key))
                            .toList();
                    assertThat(index.find(key)).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected);
                }
            }
            all.forEach(index::remove);
            for (int letter = 0; letter < 8; letter++) {
                assertThat(index.find(key(letter))).as("seed %d", seed).isEmpty();
            }
        }
    }

    /** An index with a list for each boundary would hold five billion references. */
    @Test
    void overlappingRangesNeedLinearMemory() {
        RangeIndex index = new RangeIndex();
        List<Subscribers> all = new ArrayList<>();
        for (int i = 0; i < 100_000; i++) {
            all.add(new Subscribers(new Subscribers.Key(KeyRange.of(numbered(i), Bytes.of("app0")), false)));
            index.add(all.get(i));
        }
        assertThat(index.find(numbered(2))).isEqualTo(all.subList(0, 3));
        assertThat(index.find(numbered(99_999))).isEqualTo(all);
        for (Subscribers removed : all) {
            assertThat(index.find(Bytes.of("b"))).isEmpty();
            index.remove(removed);
        }
        assertThat(index.find(numbered(99_999))).isEmpty();
    }

    private static Bytes numbered(int number) {
        return Bytes.of("app/" + (1_000_000 + number));
    }

    private static KeyRange range(Random random) {
        int dice = random.nextInt(6);
        Bytes end = dice == 0 ? Bytes.EMPTY : dice == 1 ? Bytes.of("\0") : key(random.nextInt(8));
        return KeyRange.of(key(random.nextInt(8)), end);
    }

    private static Bytes key(int letter) {
        return Bytes.of(String.valueOf((char) ('a' + letter)));
    }
}
