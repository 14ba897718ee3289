package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Code that is correct on a local object gives the same result in a group, or is rejected. */
@Timeout(180)
final class OrdinaryCodeTest {
    private static final int THREADS = 4;
    private static final int ITEMS = 2_000;

    static final class Tally {
        int count;

        /** Is slow, so that several threads ask for the row while one decodes it. */
        Tally() {
            LockSupport.parkNanos(20_000_000);
        }

        synchronized void add() {
            count++;
        }
    }

    static final class Prices {
        final SortedSet<Integer> cents;

        Prices() {
            this(false);
        }

        Prices(boolean highestFirst) {
            cents = highestFirst ? new TreeSet<>(Comparator.reverseOrder()) : new TreeSet<>();
        }
    }

    record AddPrices(boolean highestFirst) implements Command<Board, Boolean> {
        @Override
        public Boolean applyTo(Board board, CommandContext context) {
            return board.prices.put(highestFirst, new Prices(highestFirst)) == null;
        }
    }

    static final class Board {
        final Map<Boolean, Prices> prices = new Table<>();
        final Map<String, Tally> tallies = new Table<>();
        final NavigableMap<Integer, String> names = new Table<>();

        Board() {
            names.putAll(Map.of(1, "ana", 2, "bo", 3, "cy"));
        }
    }

    record Count(int threads) implements Command<Board, Integer> {
        @Override
        public Integer applyTo(Board board, CommandContext context) throws Exception {
            if (board.tallies.isEmpty()) {
                board.tallies.put("all", new Tally());
            }
            List<Callable<Boolean>> tasks = IntStream.range(0, threads)
                    .<Callable<Boolean>>mapToObj(thread -> () -> {
                        requireNonNull(board.tallies.get("all")).add();
                        for (int i = 0; i < ITEMS; i++) {
                            context.emit(i);
                            context.schedule(thread + " " + i, context.now().plusSeconds(3_600), this);
                        }
                        return true;
                    })
                    .toList();
            ExecutorService pool = Executors.newCachedThreadPool();
            try {
                for (Future<Boolean> each : pool.invokeAll(tasks)) {
                    each.get();
                }
            } finally {
                pool.shutdown();
            }
            return requireNonNull(board.tallies.get("all")).count;
        }
    }

    record CancelAll() implements Command<Board, Long> {
        @Override
        public Long applyTo(Board board, CommandContext context) {
            return IntStream.range(0, THREADS * ITEMS)
                    .filter(i -> context.cancel(i / ITEMS + " " + i % ITEMS))
                    .count();
        }
    }

    record Names(boolean descending) implements Command<Board, NavigableMap<Integer, String>> {
        @Override
        public NavigableMap<Integer, String> applyTo(Board board, CommandContext context) {
            return descending ? board.names.descendingMap() : board.names;
        }
    }

    record ByLength() implements Command<Board, SortedSet<String>> {
        @Override
        public SortedSet<String> applyTo(Board board, CommandContext context) {
            SortedSet<String> names = new TreeSet<>(Comparator.comparingInt(String::length));
            names.addAll(List.of("b", "cc", "aaa"));
            return names;
        }
    }

    record Ranking() implements Command<Board, Queue<String>> {
        @Override
        public Queue<String> applyTo(Board board, CommandContext context) {
            Queue<String> names = new PriorityQueue<>(Comparator.reverseOrder());
            names.addAll(board.names.values());
            return names;
        }
    }

    record Remove(int number) implements Command<Board, Boolean> {
        @Override
        public Boolean applyTo(Board board, CommandContext context) {
            return board.names.remove(number) != null;
        }
    }

    private static final AtomicInteger HANGS = new AtomicInteger();
    private static final CompletableFuture<Boolean> RELEASE = new CompletableFuture<>();

    record Hang() implements Command<Board, Boolean> {
        @Override
        public Boolean applyTo(Board board, CommandContext context) throws Exception {
            HANGS.incrementAndGet();
            return RELEASE.get();
        }
    }

    @RegisterExtension
    final ObjectGroup group = new ObjectGroup(1);

    private static Replicated.Builder<Board> builder() {
        return Replicated.transactional(Board::new)
                .commands(Count.class, CancelAll.class, Remove.class, Hang.class)
                .commands(Names.class, ByLength.class, Ranking.class, AddPrices.class)
                .onEvent(Integer.class, (id, event) -> {})
                .deliverEventsWhile(() -> false)
                .commandTimeLimit(Duration.ofMinutes(1));
    }

    @Test
    void threadsOfACommandLoseNoChangeEventOrTimer() throws IOException {
        Replicated<Board> board = group.start(0, builder());
        board.execute(new Count(0)).join();

        assertThat(board.execute(new Count(THREADS)).join()).isEqualTo(THREADS);
        assertThat(board.pendingEvents(Integer.MAX_VALUE).join().size()).isEqualTo(THREADS * ITEMS);
        assertThat(board.execute(new CancelAll()).join()).isEqualTo(THREADS * ITEMS);
    }

    @Test
    void parallelStreamsKeepTheOrderOfATable() {
        Map<Integer, String> table = new Board().names;

        assertThat(List.of(table.keySet(), table.values(), table.entrySet()))
                .allMatch(view -> view.spliterator().hasCharacteristics(Spliterator.ORDERED));
    }

    @Test
    void sortedResultKeepsItsOrderOrIsRejected() throws IOException {
        Replicated<Board> board = group.start(0, builder());

        assertThat(board.execute(new Names(false)).join().keySet()).containsExactly(1, 2, 3);
        assertThat(board.execute(new Names(true)).join().keySet()).containsExactly(3, 2, 1);
        assertThat(List.of(failureOf(board.execute(new ByLength())), failureOf(board.execute(new Ranking()))))
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(CommandRejectedException.class)
                        .hasMessageContaining("Use a List"));
    }

    @Test
    void finalCollectionDoesNotChangeToTheOrderOfAnotherConstructor() throws IOException {
        Replicated<Board> board = group.start(0, builder());

        assertThat(board.execute(new AddPrices(false)).join()).isTrue();
        assertThat(failureOf(board.execute(new AddPrices(true)))).hasMessageContainingAll("cents", "Remove final");
    }

    @Test
    void rowListenerGetsTheRowsOfTheConstructor() throws IOException {
        Map<Integer, String> cache = new ConcurrentHashMap<>();
        Replicated<Board> board = group.start(
                0, builder().onRowChange(state -> state.names, (key, name) -> cache.compute(key, (any, old) -> name)));
        until(() -> cache.equals(Map.of(1, "ana", 2, "bo", 3, "cy")));

        board.execute(new Remove(2)).join();

        until(() -> cache.equals(Map.of(1, "ana", 3, "cy")));
    }

    @Test
    void commandsPastTheirDeadlineDoNotRunAndDelayNoLaterOne() throws IOException {
        Replicated<Board> board =
                group.start(0, builder().options(options -> options.withDeadline(Duration.ofSeconds(1))));
        until(() -> succeeds(board.execute(new Remove(0))));
        CompletableFuture<Boolean> first = board.execute(new Hang());
        until(() -> HANGS.get() == 1);
        assertThat(List.of(first, board.execute(new Hang()), board.execute(new Remove(1))))
                .noneMatch(OrdinaryCodeTest::succeeds);
        // The second deadline passes after those of the earlier commands, whenever they have reached the log.
        assertThat(succeeds(board.execute(new Remove(0)))).isFalse();
        assertThat(succeeds(board.execute(new Remove(0)))).isFalse();

        RELEASE.complete(true);

        until(() -> succeeds(board.execute(new Remove(0))));
        assertThat(HANGS).hasValue(1);
        until(() -> succeeds(board.read(state -> requireNonNull(state.names.get(1)))));
    }

    private static boolean succeeds(CompletableFuture<?> call) {
        return call.handle((result, failure) -> failure == null).join();
    }
}
