package io.jangada.objects;

import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.objects.outcome.QueryQueue;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TableSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queries on stored data, with a budget for about 400 rows. */
@Timeout(120)
final class QueryBudgetTest {
    private static final int LIMIT_BYTES = 64 << 10;
    private static final int ROWS = 2_000;

    static final class User {
        long cents = 1;
        String hash = "secret";
    }

    static final class Site {
        final NavigableMap<Integer, User> users = new Table<>();
        final Map<Integer, Integer> orders = new Table<>();

        User user(int id) {
            return requireNonNull(users.get(id));
        }

        int read(int rows) {
            return List.copyOf(users.headMap(rows).values()).size();
        }
    }

    private final ObjectModel<Site> model =
            Replicated.transactional(Site::new).setup().model();
    private final TableSet data = siteOf(ROWS);
    private final ExecutorService threads = Surroundings.newThreads();
    private final QueryQueue queue =
            new QueryQueue(Duration.ofMinutes(1), LIMIT_BYTES, () -> data, Surroundings.on(threads));
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @AfterEach
    void stop() {
        release.complete(true);
        queue.close();
        threads.shutdownNow();
    }

    private TableSet siteOf(int rows) {
        Site site = new Site();
        for (int id = 0; id < rows; id++) {
            site.users.put(id, new User());
            site.orders.put(id, id);
        }
        return model.dataOf(site);
    }

    private <R> CompletableFuture<R> read(Query<Site, R> query) {
        return read(queue.readingOf(data), query);
    }

    private <R> CompletableFuture<R> read(QueryQueue.Reading reading, Query<Site, R> query) {
        return queue.submit(completedFuture(reading), 0, call -> model.read(query, call));
    }

    /** Starts a query that reads rows, and holds them until the release. */
    private CompletableFuture<Boolean> hold(int rows) {
        CompletableFuture<Integer> holds = new CompletableFuture<>();
        CompletableFuture<Boolean> result = read(site -> holds.complete(site.read(rows)) && release.join());
        holds.join();
        return result;
    }

    @Test
    void aQuerySeesItsOwnChanges() {
        assertThat(read(site -> {
                            site.user(1).hash = "";
                            return site.user(1).hash;
                        })
                        .join())
                .isEmpty();
        assertThat(read(site -> site.user(1).hash).join()).isEqualTo("secret");
    }

    @Test
    void tooManyRowsOrKeysAreRefusedAndPagesReadThem() {
        for (Query<Site, Object> large :
                List.<Query<Site, Object>>of(site -> site.read(ROWS), site -> List.copyOf(site.users.keySet()))) {
            assertThat(failure(read(large)))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("Table.pages");
        }

        Query<Site, List<Integer>> keys = site -> {
            List<Integer> all = new ArrayList<>();
            Table.pages(site.users.descendingMap().tailMap(ROWS - 2)).forEach(page -> all.addAll(page.keySet()));
            return all;
        };
        assertThat(read(keys).join()).hasSize(ROWS - 1).doesNotHaveDuplicates();
        assertThat(read(keys).join()).isSortedAccordingTo(Comparator.reverseOrder());
        assertThatThrownBy(() -> Table.pages(new TreeMap<>())).hasMessageContaining("Pass a Table");
    }

    record Network(Map<Integer, List<Integer>> friends) {}

    @Test
    void rowsWithManySmallItemsCountWithTheirObjects() {
        ObjectModel<Network> networks = Replicated.transactional(() -> new Network(new Table<>()))
                .setup()
                .model();
        Network network = new Network(new Table<>());
        for (int id = 0; id < 20; id++) {
            network.friends.put(id, IntStream.range(1_000, 1_500).boxed().toList());
        }
        CompletableFuture<QueryQueue.Reading> reading = completedFuture(queue.readingOf(networks.dataOf(network)));
        Query<Network, Object> all = state -> List.copyOf(state.friends.values());
        Query<Network, Integer> paged = state -> {
            int items = 0;
            for (Map<Integer, List<Integer>> page : Table.pages(state.friends)) {
                items += page.values().stream().mapToInt(List::size).sum();
            }
            return items;
        };

        assertThat(failure(queue.submit(reading, 0, call -> networks.read(all, call))))
                .hasMessageContaining("Table.pages");
        assertThat(queue.submit(reading, 0, call -> networks.read(paged, call)).join())
                .isEqualTo(10_000);
    }

    @Test
    void pagesFreeTheRowsOfOtherTablesAndKeepAllChanges() {
        Query<Site, List<Long>> join = site -> {
            User earlier = site.user(0);
            long cents = 0;
            for (Map<Integer, Integer> page : Table.pages(site.orders)) {
                for (int id : page.values()) {
                    cents += site.user(id).cents;
                }
                if (page.containsKey(5)) {
                    site.user(5).cents = 50;
                    site.users.put(6, site.user(5));
                    site.users.remove(7);
                }
            }
            earlier.cents = 9;
            return List.of(cents, site.user(0).cents, site.user(5).cents, site.user(6).cents, (long) site.users.size());
        };

        assertThat(read(join).join()).containsExactly((long) ROWS, 9L, 50L, 50L, ROWS - 1L);
        Site plain = new Site();
        IntStream.range(0, ROWS).forEach(id -> plain.users.put(id, new User()));
        assertThat(Table.pages(plain.users)).flatMap(Map::keySet).isEqualTo(List.copyOf(plain.users.keySet()));
    }

    @Test
    void largeQueriesWaitForEachOtherAndSmallOnesDoNot() {
        CompletableFuture<Boolean> first = hold(350);
        AtomicInteger rows = new AtomicInteger();
        List<CompletableFuture<Thread>> starts =
                Stream.generate(CompletableFuture<Thread>::new).limit(8).toList();
        List<CompletableFuture<Boolean>> others = starts.stream()
                .map(start -> read(site -> {
                    start.complete(Thread.currentThread());
                    site.users.headMap(350).values().forEach(user -> rows.incrementAndGet());
                    return true;
                }))
                .toList();

        until(() -> starts.stream().allMatch(start -> start.join().getState() == Thread.State.WAITING));
        assertThat(read(site -> site.user(1).cents).join()).isOne();
        assertThat(rows).hasValueLessThan(175);
        release.complete(true);
        assertThat(first.join()).isTrue();
        assertThat(others).allMatch(CompletableFuture::join);
        assertThat(rows).hasValue(8 * 350);
    }

    @Test
    void aCopyInAResultNeitherWaitsNorHoldsTheBudget() {
        Site copy = read(site -> site).join();
        CompletableFuture<Boolean> large = hold(350);

        assertThat(copy.read(350)).isEqualTo(350);
        release.complete(true);
        assertThat(large.join()).isTrue();
        assertThat(read(site -> site.read(350)).join()).isEqualTo(350);
    }

    @Test
    void aCancelledQueryStopsAndFreesItsRows() throws InterruptedException {
        CountDownLatch holds = new CountDownLatch(1);
        CompletableFuture<Integer> endless = read(site -> {
            for (int rows = site.read(350); rows > 0; rows = site.users.size()) {
                holds.countDown();
            }
            return 0;
        });
        holds.await();

        endless.cancel(false);
        assertThat(read(site -> site.read(350)).join()).isEqualTo(350);
    }

    @Test
    void slowQueriesOnManyVersionsAreLimitedAndTheOldestContinues() {
        TableSet oldest = siteOf(ROWS);
        TableSet similar = oldest.with(List.of(new TableSet.Change(".users", "other", new byte[9])));
        List<CompletableFuture<Boolean>> slow = Stream.of(oldest, similar, siteOf(ROWS), data)
                .map(version -> {
                    CompletableFuture<Boolean> started = new CompletableFuture<>();
                    CompletableFuture<Boolean> result =
                            read(queue.readingOf(version), site -> started.complete(true) && release.join());
                    started.join();
                    return result;
                })
                .toList();

        assertThat(failure(slow.get(2))).isInstanceOf(OverloadedException.class);
        release.complete(true);
        assertThat(List.of(slow.get(0), slow.get(1), slow.get(3))).allMatch(CompletableFuture::join);
    }

    @Test
    void waitingQueriesShareTheLatestDataAndALimitForRequests() {
        List<CompletableFuture<Boolean>> busy =
                Stream.generate(() -> hold(0)).limit(16).toList();
        QueryQueue.Reading delayed = queue.readingOf(data);
        CompletableFuture<Integer> early = read(site -> site.users.size());
        CompletableFuture<Integer> late = read(queue.readingOf(siteOf(3)), site -> site.users.size());
        CompletableFuture<Integer> overtaken = read(delayed, site -> site.users.size());
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Integer> large =
                queue.submit(completedFuture(delayed), LIMIT_BYTES / 2, call -> runs.incrementAndGet());

        assertThat(failure(queue.submit(completedFuture(delayed), LIMIT_BYTES / 2, call -> 0)))
                .isInstanceOf(OverloadedException.class);
        large.cancel(false);
        CompletableFuture<Integer> admitted = queue.submit(completedFuture(delayed), LIMIT_BYTES / 2, call -> 3);
        release.complete(true);
        assertThat(List.of(early, late, overtaken, admitted)).allMatch(each -> each.join() == 3);
        assertThat(busy).allMatch(CompletableFuture::join);
        assertThat(runs).hasValue(0);
    }
}
