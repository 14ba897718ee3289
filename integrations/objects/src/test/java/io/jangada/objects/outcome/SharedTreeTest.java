package io.jangada.objects.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class SharedTreeTest {
    @Test
    void equalsATreeMapAndLeavesEarlierVersionsUnchanged() {
        Random random = new Random(1);
        TreeMap<String, Integer> model = new TreeMap<>();
        SharedTree<Integer> tree = new SharedTree<>();
        for (int step = 0; step < 5_000; step++) {
            SharedTree<Integer> earlier = tree;
            List<Map.Entry<String, Integer>> entries = List.copyOf(new TreeMap<>(model).entrySet());
            String key = Integer.toString(random.nextInt(100));
            Integer value = random.nextInt(5) < step / 500 % 5 ? null : step;
            tree = tree.with(key, value);
            model.compute(key, (any, old) -> value);

            assertThat(List.copyOf(earlier.entrySet())).isEqualTo(entries);
            assertThat(tree.get(key)).isEqualTo(value);
            assertThat(tree.countBelow(key)).isEqualTo(model.headMap(key).size());
            assertThat(tree.at(tree.countBelow(key))).isEqualTo(model.ceilingEntry(key));
            assertThat(tree.at(tree.countBelow(key) - 1)).isEqualTo(model.lowerEntry(key));
        }
    }

    /** A tree without balance would overflow the stack. */
    @Test
    void staysShallowWithKeysInOrder() {
        SharedTree<Long> tree = new SharedTree<>();
        int count = 100_000;
        for (long i = 0; i < count; i++) {
            tree = tree.with(RowMap.keyOf(count + i), i).with(RowMap.keyOf(count - 1 - i), i);
        }
        for (long i = 1; i < 2L * count; i++) {
            tree = tree.with(RowMap.keyOf(i), null);
        }
        assertThat(tree).containsOnlyKeys(RowMap.keyOf(0));
    }
}
