package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NodeClosedException;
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
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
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
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
final class ValuesAndEventsTest {
    private static final Values VALUES = new Values(
            Long.MIN_VALUE,
            '"',
            "a\né",
            new BigDecimal("1.50"),
            BigInteger.TEN.pow(30),
            new UUID(1, 2),
            URI.create("urn:isbn:0451450523"),
            Instant.ofEpochSecond(1, 1),
            LocalDate.of(2024, 2, 29),
            ZonedDateTime.parse("2024-10-27T02:30+01:00[Europe/Berlin]"),
            Duration.ofNanos(-1),
            Optional.of(0.1));

    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    enum Color {
        RED,
        GREEN
    }

    record Values(
            long number,
            char letter,
            String text,
            BigDecimal price,
            BigInteger large,
            UUID id,
            URI link,
            Instant time,
            LocalDate day,
            ZonedDateTime zoned,
            Duration length,
            Optional<Double> share) {}

    static final class Orders {
        Map<String, Integer> inserted = new LinkedHashMap<>();
        TreeSet<Integer> descending = new TreeSet<>(Comparator.reverseOrder());
        Queue<Integer> smallestFirst = new PriorityQueue<>();
        Deque<Integer> stack = new ArrayDeque<>();
        Set<Color> colors = EnumSet.noneOf(Color.class);
        int[] digits = new int[2];
    }

    static final class Store {
        Optional<Values> values = Optional.empty();
        Orders orders = new Orders();
        int count;
    }

    sealed interface Change<R> extends Command<Store, R> {}

    record Keep(Values values) implements Change<Values> {
        @Override
        public Values applyTo(Store store, CommandContext context) {
            store.values = Optional.of(values);
            return values;
        }
    }

    record Insert(int number) implements Change<String> {
        @Override
        public String applyTo(Store store, CommandContext context) {
            Orders all = store.orders;
            all.inserted.put("k" + number, number);
            all.descending.add(number);
            all.smallestFirst.add(number);
            all.stack.push(number);
            all.colors.add(number == 5 ? Color.GREEN : Color.RED);
            all.digits[number % 2] = number;
            return List.of(all.inserted.keySet(), all.descending, all.smallestFirst.element(), all.stack, all.colors)
                    + Arrays.toString(all.digits);
        }
    }

    record Emit(Set<String> words) implements Change<Integer> {
        @Override
        public Integer applyTo(Store store, CommandContext context) {
            words.forEach(context::emit);
            return ++store.count;
        }
    }

    private static Replicated.Builder<Store> builder() {
        return Replicated.transactional(Store::new).commands(Change.class);
    }

    @Test
    void valuesAndOrdersSurviveABurstAndARestart() throws IOException {
        Replicated<Store> first = group.start(0, builder());
        assertThat(first.execute(new Keep(VALUES)).join()).isEqualTo(VALUES);
        List.of(5, 2).forEach(number -> first.execute(new Insert(number)).join());
        List<CompletableFuture<Integer>> burst = Stream.generate(() -> first.execute(new Emit(Set.of())))
                .limit(600)
                .toList();
        assertThat(burst.stream().map(CompletableFuture::join).distinct()).hasSize(600);

        Replicated<Store> second = group.start(0, builder());

        assertThat(failureOf(first.execute(new Insert(1)))).isInstanceOf(NodeClosedException.class);
        assertThat(second.read(store -> store.values).join()).contains(VALUES);
        assertThat(second.execute(new Insert(3)).join())
                .isEqualTo("[[k5, k2, k3], [5, 3, 2], 2, [3, 2, 5], [RED, GREEN]][2, 3]");
    }

    @Test
    void eventsWaitForTheirConditionAndForTheRepetitionOfAFailedOne() throws Exception {
        BlockingQueue<Map.Entry<Long, String>> events = new LinkedBlockingQueue<>();
        AtomicInteger tests = new AtomicInteger();
        AtomicInteger testsAtFirstCall = new AtomicInteger();
        Set<String> words = new HashSet<>(List.of("zebra", "apple"));
        group.start(
                        0,
                        builder()
                                .deliverEventsWhile(() -> tests.incrementAndGet() > 1)
                                .onEvent(String.class, (id, word) -> {
                                    events.add(Map.entry(id, word));
                                    if (testsAtFirstCall.compareAndSet(0, tests.get())) {
                                        throw new IOException("the mail server is unreachable");
                                    }
                                }))
                .execute(new Emit(words))
                .join();

        Map.Entry<Long, String> failed = events.take();
        assertThat(events.take()).isEqualTo(failed);
        Map.Entry<Long, String> next = events.take();
        assertThat(testsAtFirstCall).hasValue(2);
        assertThat(next.getKey()).isGreaterThan(failed.getKey());
        assertThat(List.of(failed.getValue(), next.getValue())).containsExactlyElementsOf(words);
    }
}
