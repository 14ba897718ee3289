package io.jangada.objects.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SharedTreeTest {
    private static final List<String> PREFIXES =
            List.of("", "\0", "a", "a\u00ff", "a\u00ff\u00ff", "a\u0100", "a\u0101", "b", "account-", "account");

    @Test
    void equalsATreeMapAndLeavesEarlierVersionsUnchanged() {
        Random random = new Random(1);
        TreeMap<String, Integer> model = new TreeMap<>();
        SharedTree<Integer> tree = new SharedTree<>();
        for (int step = 0; step < 5_000; step++) {
            SharedTree<Integer> earlier = tree;
            List<Map.Entry<String, Integer>> entries = List.copyOf(new TreeMap<>(model).entrySet());
            String key = PREFIXES.get(random.nextInt(PREFIXES.size())) + random.nextInt(12);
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

    @Test
    void aDeepTreeGrowsAndShrinksAndFindsItsDifferences() {
        Random random = new Random(2);
        TreeMap<String, Object> model = new TreeMap<>();
        SharedTree<Object> tree = new SharedTree<>();
        for (int round = 0; round < 120; round++) {
            SharedTree<Object> earlier = tree;
            Map<String, Object> before = new TreeMap<>(model);
            for (int left = random.nextInt(round % 2 == 0 ? 5 : 3_000); left > 0; left--) {
                String key = Integer.toString(random.nextInt(6_000));
                Object value = random.nextInt(3) < round / 30 ? null : new Object();
                tree = tree.with(key, value);
                model.compute(key, (any, old) -> value);
            }
            TreeSet<String> changed = new TreeSet<>(before.keySet());
            changed.addAll(model.keySet());
            changed.removeIf(key -> before.get(key) == model.get(key));
            List<String> found = new ArrayList<>();
            tree.forEachDifference(earlier, found::add);

            assertThat(found).isEqualTo(List.copyOf(changed));
            assertThat(List.copyOf(tree.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
            String key = Integer.toString(random.nextInt(6_000));
            assertThat(tree.countBelow(key)).isEqualTo(model.headMap(key).size());
            assertThat(tree.at(tree.countBelow(key))).isEqualTo(model.ceilingEntry(key));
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
