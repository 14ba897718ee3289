package io.jangada.testkit.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateMachine;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StateTextTest {
    private record Price(String currency, int cents) {}

    private static final class Shop {
        private static final int IGNORED = 1;

        private final Map<String, Price> prices = new HashMap<>();
        private final Set<Price> refunds = new HashSet<>();
        private final ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(7));
        private final AtomicLong sales = new AtomicLong(5);
        private final byte[] logo = "cup".getBytes(StandardCharsets.UTF_8);
        private final ReentrantLock lock = new ReentrantLock();
        private final Path folder = Path.of("x");
        private final Runnable callback;
        private final transient int cached = IGNORED;
        private @Nullable Shop partner;

        Shop(Runnable callback) {
            this.callback = callback;
        }

        @Override
        public String toString() {
            return "" + queue + sales + logo.length + lock + folder + callback + cached + (partner == this);
        }
    }

    private static SortedMap<String, String> textOf(@Nullable Object state) {
        return StateText.of(state).orElseThrow();
    }

    @Test
    void showsTheDataOfAnObject() {
        Shop shop = new Shop(() -> {});
        shop.prices.put("tea", new Price("EUR", 150));
        shop.refunds.add(new Price("EUR", 1));
        shop.partner = shop;
        assertThat(textOf(shop))
                .containsExactlyInAnyOrderEntriesOf(Map.ofEntries(
                        Map.entry("prices", "1 element"),
                        Map.entry("prices[\"tea\"].currency", "\"EUR\""),
                        Map.entry("prices[\"tea\"].cents", "150"),
                        Map.entry("refunds", "1 element"),
                        Map.entry("refunds has {cents=1, currency=\"EUR\"}", "yes"),
                        Map.entry("queue", "1 element"),
                        Map.entry("queue[0]", "7"),
                        Map.entry("sales", "5"),
                        Map.entry("logo", "\"cup\""),
                        Map.entry("partner", "(contains itself)")));
    }

    @Test
    void showsValuesWithoutFields() {
        assertThat(textOf(null)).isEqualTo(Map.of("", "null"));
        assertThat(textOf("a")).isEqualTo(Map.of("", "\"a\""));
        assertThat(textOf(new byte[] {0, 10})).isEqualTo(Map.of("", "0x000a"));
    }

    @Test
    void theOrderOfAHashTableHasNoInfluence() {
        Map<Integer, String> small = new HashMap<>(2);
        Map<Integer, String> large = new HashMap<>(1_000);
        IntStream.of(1, 8).forEach(key -> small.put(key, "x"));
        IntStream.of(8, 1).forEach(key -> large.put(key, "x"));
        assertThat(List.copyOf(small.keySet())).isNotEqualTo(List.copyOf(large.keySet()));
        assertThat(textOf(small)).isEqualTo(textOf(large));
    }

    private static final class Total implements StateMachine<String> {
        private int total = 3;

        @Override
        public String apply(long index, long term, byte[] command) {
            total++;
            return "" + total;
        }
    }

    @Test
    void showsOnlyTheWrappedStateMachineOfSessions() {
        assertThat(textOf(new SessionStateMachine<>(new Total(), ResultCodec.TEXT)))
                .isEqualTo(Map.of("inner.total", "3"));
    }

    @Test
    void fieldsOfOtherModulesCannotBeRead() {
        assertThat(StateText.of(Thread.currentThread())).isEmpty();
    }

    @Test
    void differencesNameTheReplicasAndShortenLongValues() {
        SortedMap<String, SortedMap<String, String>> states = new TreeMap<>();
        states.put("node 1", new TreeMap<>(Map.of("sum", "1", "text", "x".repeat(500) + "a", "same", "s")));
        states.put("node 2", new TreeMap<>(Map.of("sum", "1", "text", "x".repeat(500) + "b", "same", "s")));
        states.put("node 3", new TreeMap<>(Map.of("text", "x".repeat(500) + "b", "same", "s")));
        String end = "…" + "x".repeat(20);
        assertThat(StateDifferences.between(states))
                .containsExactly(
                        "sum: 1 on node 1, node 2; nothing on node 3",
                        "text: " + end + "a on node 1; " + end + "b on node 2, node 3");
    }

    @Test
    void onlyTheFirstDifferencesAreShown() {
        SortedMap<String, SortedMap<String, String>> states = new TreeMap<>();
        states.put("node 1", textOf(IntStream.range(0, 30).toArray()));
        states.put("node 2", textOf(IntStream.range(1, 31).toArray()));
        assertThat(StateDifferences.between(states)).hasSize(11).last().isEqualTo("and 20 more");
    }
}
