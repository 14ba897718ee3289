package io.jangada.objects.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares a table with a {@link TreeMap}, alone and in a group. */
final class TableTest {
    enum Color {
        RED,
        BLUE
    }

    record Key(String text, long number, Instant time, UUID id, Color color) {}

    record Numbers(NavigableMap<Integer, Integer> map, Table<Key, Boolean> keys) {}

    record Steps(long seed) implements Command<Numbers, String> {
        @Override
        public String applyTo(Numbers state, CommandContext context) {
            return steps(state.map, seed);
        }
    }

    record AddKeys(List<Key> keys) implements Command<Numbers, Integer> {
        @Override
        public Integer applyTo(Numbers state, CommandContext context) {
            keys.forEach(key -> state.keys.put(key, true));
            return state.keys.size();
        }
    }

    /** Uses a map at random, and returns all answers. */
    private static String steps(NavigableMap<Integer, Integer> whole, long seed) {
        Random random = new Random(seed);
        List<@Nullable Object> seen = new ArrayList<>();
        for (int step = 0; step < 20; step++) {
            int key = random.nextInt(-20, 20);
            seen.add(whole.put(random.nextInt(-20, 20), step));
            NavigableMap<Integer, Integer> map = random.nextBoolean() ? whole : whole.descendingMap();
            map = switch (random.nextInt(3)) {
                case 0 -> map.headMap(random.nextInt(-20, 20), random.nextBoolean());
                case 1 -> map.tailMap(random.nextInt(-20, 20), random.nextBoolean());
                default -> map;
            };
            seen.add(map.size() + " " + map + map.descendingKeySet() + map.get(key) + map.containsKey(key));
            seen.add(map.lowerKey(key) + " " + map.floorEntry(key) + map.ceilingKey(key) + map.higherEntry(key));
            seen.add(map.firstEntry() + " " + map.lastEntry()
                    + map.navigableKeySet().floor(key));
            switch (random.nextInt(30)) {
                case 0 -> map.clear();
                case 1, 2 -> seen.add(String.valueOf(map.pollFirstEntry()));
                case 3, 4 -> seen.add(map.navigableKeySet().pollLast());
                case 5, 6 -> seen.add(map.values().removeIf(value -> value % 5 == 0));
                case 7, 8 -> map.replaceAll((any, value) -> value + 1);
                case 9, 10 -> seen.add(map.keySet().remove(key));
                default -> seen.add(map.remove(key));
            }
        }
        return seen.toString();
    }

    @Test
    void behavesAsATreeMap() throws IOException {
        NavigableMap<Integer, Integer> expected = new TreeMap<>();
        NavigableMap<Integer, Integer> alone = new Table<>();
        try (ObjectGroup group = new ObjectGroup(1)) {
            Replicated<Numbers> numbers = group.start(
                    0,
                    Replicated.transactional(() -> new Numbers(new Table<>(), new Table<>()))
                            .commands(Steps.class, AddKeys.class));
            for (long seed = 0; seed < 50; seed++) {
                String answers = steps(expected, seed);
                assertThat(steps(alone, seed)).isEqualTo(answers);
                assertThat(numbers.execute(new Steps(seed)).join()).isEqualTo(answers);
            }

            Random random = new Random(1);
            List<String> texts = List.of("", "\0", "\0\0", "a", "a\0", "a\1", "ab", "é", "\ud83d", "\uffff");
            List<Key> keys = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                keys.add(new Key(
                        texts.get(random.nextInt(texts.size())),
                        random.nextInt(-1, 2) * Long.MAX_VALUE,
                        Instant.ofEpochMilli(random.nextInt(-1, 2)),
                        new UUID(random.nextInt(-1, 2), random.nextInt(-1, 2)),
                        Color.values()[random.nextInt(2)]));
            }
            numbers.execute(new AddKeys(keys)).join();
            keys.sort(Comparator.comparing(Key::text)
                    .thenComparingLong(Key::number)
                    .thenComparing(Key::time)
                    .thenComparing(Key::id)
                    .thenComparing(key -> key.color.name()));
            assertThat(numbers.read(state -> List.copyOf(state.keys.keySet())).join())
                    .isEqualTo(keys.stream().distinct().toList());
        }
    }

    @Test
    void refusesKeysThatAGroupWouldRefuse() {
        assertThatThrownBy(() -> new Table<Double, String>().put(1.0, "")).hasMessageContaining("cannot be the key");
        assertThatThrownBy(() -> new Table<String, String>().put("x".repeat(5_000), ""))
                .hasMessageContaining("at most");
        assertThatThrownBy(() -> new Table<Integer, String>().headMap(1).put(1, ""))
                .hasMessageContaining("outside");
    }
}
