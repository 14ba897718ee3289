package io.jangada.objects.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of {@code docs/library/objects/deprecated-mode.md}. */
@Timeout(180)
@Deprecated
final class TypesContractTest {
    enum Color {
        RED,
        GREEN
    }

    sealed interface Shape {}

    record Circle(double radius) implements Shape {}

    record Square(int side) implements Shape {}

    record Values(
            long number,
            char letter,
            String text,
            Color color,
            BigDecimal price,
            BigInteger large,
            UUID id,
            URI link,
            Currency currency,
            Instant time,
            LocalDate day,
            Duration length,
            Optional<String> note,
            List<Shape> shapes) {}

    private static final Values VALUES = new Values(
            Long.MIN_VALUE,
            '"',
            "a\né",
            Color.GREEN,
            new BigDecimal("1.50"),
            BigInteger.TEN.pow(30),
            new UUID(1, 2),
            URI.create("urn:isbn:0451450523"),
            Currency.getInstance("EUR"),
            Instant.ofEpochSecond(1, 1),
            LocalDate.of(2024, 2, 29),
            Duration.ofNanos(-1),
            Optional.of("note"),
            List.of(new Circle(0.1), new Square(2)));

    static final class Tally {
        private int count;
    }

    static final class Store {
        private final List<Values> values = new ArrayList<>();
        private final Map<String, Integer> inserted = new LinkedHashMap<>();
        private final TreeSet<Integer> descending = new TreeSet<>(Comparator.reverseOrder());
        private final Queue<Integer> smallestFirst = new PriorityQueue<>();
        private final Deque<Integer> stack = new ArrayDeque<>();
        private final Set<Color> colors = EnumSet.noneOf(Color.class);
        private final Map<String, Tally> tallies = new TreeMap<>();
        private final int[] digits = new int[2];
    }

    record Keep(Values values) implements Command<Store, Values> {
        @Override
        public Values applyTo(Store store, CommandContext context) {
            store.values.add(values);
            return values;
        }
    }

    record Insert(int number) implements Command<Store, String> {
        @Override
        public String applyTo(Store store, CommandContext context) {
            store.inserted.put("k" + number, number);
            store.descending.add(number);
            store.smallestFirst.add(number);
            store.stack.push(number);
            store.colors.add(number == 5 ? Color.GREEN : Color.RED);
            store.digits[number % 2] = number;
            return List.of(
                            store.inserted.keySet(),
                            store.descending,
                            store.smallestFirst.element(),
                            store.stack,
                            store.colors)
                    + Arrays.toString(store.digits);
        }
    }

    /** Counts under one name, and returns the count under another name of the same object. */
    record CountShared() implements Command<Store, Integer> {
        @Override
        public Integer applyTo(Store store, CommandContext context) {
            Tally tally = store.tallies.computeIfAbsent("first", name -> new Tally());
            tally.count++;
            return store.tallies.computeIfAbsent("second", name -> tally).count;
        }
    }

    record Join(Set<String> words) implements Command<Store, String> {
        @Override
        public String applyTo(Store store, CommandContext context) {
            return String.join(" ", words);
        }
    }

    @RegisterExtension
    final ObjectInstances instances = new ObjectInstances();

    private Replicated<Store> start() throws IOException {
        return instances.start(
                1, Replicated.builder(Store::new).commands(Keep.class, Insert.class, CountShared.class, Join.class));
    }

    /** Takes a snapshot and closes the member, so that the next start restores the state. */
    private static void saveAndClose(Replicated<Store> member) throws Exception {
        try (member) {
            member.node().takeSnapshot().get();
        }
    }

    @Test
    void valuesAreEqualInResultsAndAfterARestore() throws Exception {
        try (Replicated<Store> member = start()) {
            assertThat(member.execute(new Keep(VALUES)).get()).isEqualTo(VALUES);
            saveAndClose(member);
        }
        try (Replicated<Store> member = start()) {
            assertThat(member.read(store -> store.values).get()).containsExactly(VALUES);
        }
    }

    @Test
    void restoredCollectionsKeepTheirOrdersAndASharedObjectStaysOne() throws Exception {
        try (Replicated<Store> member = start()) {
            member.execute(new Insert(5)).get();
            member.execute(new Insert(2)).get();
            member.execute(new CountShared()).get();
            saveAndClose(member);
        }
        try (Replicated<Store> member = start()) {
            assertThat(member.execute(new Insert(3)).get())
                    .isEqualTo("[[k5, k2, k3], [5, 3, 2], 2, [3, 2, 5], [RED, GREEN]][2, 3]");
            assertThat(member.execute(new CountShared()).get()).isEqualTo(2);
        }
    }

    @Test
    void aHashTableInACommandArrivesInTheOrderOfItsSender() throws Exception {
        Set<String> words = new HashSet<>(List.of("zebra", "apple", "mango", "kiwi"));
        try (Replicated<Store> member = start()) {
            assertThat(member.execute(new Join(words)).get()).isEqualTo(String.join(" ", words));
        }
    }
}
