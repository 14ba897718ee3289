package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.CommandFailedException;
import io.jangada.objects.Query;
import io.jangada.objects.Replicated;
import io.jangada.objects.ReplicatedClient;
import io.jangada.objects.Table;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Failures, limits, timers and listeners, with real members. */
@Timeout(180)
final class TransactionTest {
    /** The code of {@link Do}. All members are in this process. */
    private static final Map<String, Script> SCRIPTS = new ConcurrentHashMap<>();

    private static final AtomicInteger ACCOUNTS_CREATED = new AtomicInteger();

    static class Account {
        long cents;
        String id = UUID.randomUUID().toString();
        String note = "";
        Set<String> tags = Set.of();
        final Map<String, Integer> visits = new HashMap<>();

        Account() {
            ACCOUNTS_CREATED.incrementAndGet();
        }
    }

    static final class Savings extends Account {}

    static final class Bank {
        Map<String, Account> accounts = new Table<>();
        long count;

        Account account(String name) {
            return accounts.computeIfAbsent(name, any -> new Account());
        }
    }

    static final class Overdrawn extends IllegalStateException {
        private static final long serialVersionUID = 1L;
    }

    interface Script {
        void run(Bank bank, CommandContext context) throws Exception;
    }

    record Do(String script) implements Command<Bank, Long> {
        @Override
        public Long applyTo(Bank bank, CommandContext context) throws Exception {
            requireNonNull(SCRIPTS.get(script)).run(bank, context);
            return bank.count;
        }
    }

    record Deposit(String name, long cents) implements Command<Bank, Long> {
        @Override
        public Long applyTo(Bank bank, CommandContext context) {
            bank.count++;
            bank.account(name).cents += cents;
            return bank.account(name).cents;
        }
    }

    /** The class of its result is not final. */
    record Open(String name) implements Command<Bank, Account> {
        @Override
        public Account applyTo(Bank bank, CommandContext context) {
            return bank.account(name);
        }
    }

    record Find(String name) implements Query<Bank, Account> {
        @Override
        public Account readFrom(Bank bank) {
            return requireNonNull(bank.accounts.get(name));
        }
    }

    record Names() implements Query<Bank, Set<String>> {
        @Override
        public Set<String> readFrom(Bank bank) {
            return bank.accounts.keySet();
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    @RegisterExtension
    final ObjectGroup three = new ObjectGroup(3);

    private static Replicated.Builder<Bank> builder() {
        return Replicated.transactional(Bank::new)
                .commands(Do.class, Deposit.class, Open.class)
                .queries(Find.class, Names.class)
                .commandTimeLimit(Duration.ofMinutes(1));
    }

    private static Do script(Script script) {
        String name = UUID.randomUUID().toString();
        SCRIPTS.put(name, script);
        return new Do(name);
    }

    private static long count(Replicated<Bank> bank) {
        return bank.read(state -> state.count).join();
    }

    private static int recurse(int depth) {
        return depth < 0 ? 0 : recurse(depth + 1) + 1;
    }

    @Test
    void eachFailureEndsOnlyItsCallAndChangesNothing() throws IOException {
        List<String> events = new CopyOnWriteArrayList<>();
        three.startAll(() -> builder().onEvent(String.class, (id, event) -> events.add(event)));
        Replicated<Bank> bank = three.member((three.leader() + 1) % 3);
        bank.execute(new Deposit("ana", 5)).join();
        Map<String, Script> rejected = Map.of(
                "Declare Account sealed", (state, context) -> state.accounts.put("bo", new Savings()),
                "Store its key", (state, context) -> state.accounts.put("bo", state.account("ana")),
                "For a comparator",
                        (state, context) ->
                                state.account("ana").tags = new TreeSet<>(Comparator.comparingInt(String::length)),
                "more than 1048576 bytes", (state, context) -> state.account("ana").note = "x".repeat(1 << 20),
                "one log entry", (state, context) -> share(state, 30),
                "Store a shared value once", (state, context) -> share(state, 20_000),
                "Call clear()", (state, context) -> state.accounts = new Table<>(),
                "no registered event", (state, context) -> context.emit(5));
        rejected.forEach((advice, script) -> assertThat(failureOfHalf(bank, script))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining(advice));
        Map<Class<? extends Throwable>, Script> thrown = Map.of(
                Overdrawn.class,
                (state, context) -> {
                    throw new Overdrawn();
                },
                StackOverflowError.class,
                (state, context) -> state.count = recurse(0),
                OutOfMemoryError.class,
                (state, context) -> state.count = new long[Integer.MAX_VALUE].length,
                IllegalStateException.class,
                (state, context) -> three.<Bank>member(three.leader()).execute(new Deposit("ana", 1)));
        thrown.forEach((type, script) -> {
            CommandFailedException failure = (CommandFailedException) failureOfHalf(bank, script);
            assertThat(failure.exceptionClass()).isEqualTo(type.getName());
            assertThat(failure.is(requireNonNull(type.getSuperclass()).asSubclass(Throwable.class)))
                    .isTrue();
            assertThat(failure.is(IOException.class)).isFalse();
        });

        assertThat(bank.execute(new Deposit("ana", 1)).join()).isEqualTo(6);
        assertThat(bank.read(new Names()).join()).containsExactly("ana");
        assertThat(count(bank)).isEqualTo(2);
        bank.execute(script((state, context) -> context.emit("last"))).join();
        until(() -> events.contains("last"));
        assertThat(events).containsOnly("last");
        three.assertEqualReplicas();
    }

    private static void share(Bank bank, int accounts) {
        String text = "x".repeat(100_000);
        IntStream.range(0, accounts).forEach(number -> bank.account("user" + number).note = text);
    }

    private static Throwable failureOfHalf(Replicated<Bank> bank, Script failure) {
        return failureOf(bank.execute(script((state, context) -> {
            state.account("ana").cents += 100;
            state.count += 100;
            context.emit("half");
            context.schedule("half", context.now(), new Deposit("ana", 100));
            failure.run(state, context);
        })));
    }

    @Test
    void endlessCommandIsAbandonedAndItsLateChangesAreDropped() throws IOException {
        Replicated<Bank> bank = one.start(0, builder().commandTimeLimit(Duration.ofSeconds(1)));
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<Long> endless = bank.execute(script((state, context) -> {
            state.count = 100;
            release.join(); // Ignores the interrupt.
        }));
        CompletableFuture<Long> next = bank.execute(new Deposit("ana", 1));

        assertThat(failureOf(endless))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("commandTimeLimit");
        assertThat(next.join()).isEqualTo(1);
        release.complete(true);
        assertThat(bank.execute(new Deposit("ana", 1)).join()).isEqualTo(2);
        assertThat(count(bank)).isEqualTo(2);
    }

    @Test
    void commandsTakeEffectOnceDuringChangesOfTheLeader() throws IOException {
        three.startAll(TransactionTest::builder);
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 600; i++) {
                calls.add(three.<Bank>member(i % 3).execute(new Deposit("ana", 1)));
            }
            // Two changes of the leader can reject a command, so those of the previous round must end first.
            calls.subList(0, calls.size() - 589).forEach(CompletableFuture::join);
            int leader = three.leader();
            three.member(leader)
                    .node()
                    .transferLeadership(
                            three.member((leader + 1) % 3)
                                    .node()
                                    .status()
                                    .raft()
                                    .self(),
                            Duration.ofSeconds(10))
                    .handle((done, failure) -> done)
                    .join();
        }

        assertThat(calls.stream().map(CompletableFuture::join).sorted().toList())
                .isEqualTo(
                        IntStream.rangeClosed(1, 1_800).mapToObj(Long::valueOf).toList());
        String id = three.<Bank>member(0).execute(new Open("bo")).join().id;
        three.member(1).node().takeSnapshot().join();
        assertThat(three.start(1, builder()).read(new Find("bo")).join().id).isEqualTo(id);
        three.assertEqualReplicas();
    }

    @Test
    void queryChangesNothingAndDelaysNoCommand() throws Exception {
        Replicated<Bank> bank = one.start(0, builder());
        bank.execute(new Deposit("ana", 1)).join();
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        CompletableFuture<Long> slow = bank.read(state -> {
            state.account("visitor").cents = 7;
            state.count = 100;
            started.countDown();
            release.await();
            return state.account("ana").cents;
        });
        started.await();

        assertThat(bank.execute(new Deposit("ana", 1)).join()).isEqualTo(2);
        release.countDown();
        assertThat(slow.join()).isEqualTo(1);
        assertThat(bank.read(new Names()).join()).containsExactly("ana");
        assertThat(count(bank)).isEqualTo(2);
    }

    @Test
    void endlessQueriesEndAtTheDeadlineAndFreeTheirThreads() throws IOException {
        Replicated<Bank> bank = one.start(0, builder().options(options -> options.withDeadline(Duration.ofSeconds(1))));
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> endless = IntStream.range(0, 20)
                .mapToObj(i -> bank.read(state -> release.join()))
                .toList();

        endless.forEach(each -> assertThat(failureOf(each)).isInstanceOf(ReadTimeoutException.class));
        // The deadline also applies to this query.
        until(() ->
                bank.read(state -> state.count == 0).exceptionally(_ -> false).join());
        release.complete(true);
    }

    @Test
    void commandDecodesOnlyItsRowsAndDeletionsWorkAtTheLimit() throws IOException {
        Replicated<Bank> bank = one.start(0, builder());
        bank.execute(script((state, context) -> IntStream.range(0, 2_000).forEach(i -> state.account("user" + i))))
                .join();
        int before = ACCOUNTS_CREATED.get();
        bank.execute(new Deposit("user7", 1)).join();
        assertThat(ACCOUNTS_CREATED.get() - before).isLessThan(10);

        Replicated<Bank> full = one.start(0, builder().maxStateBytes(100_000));
        assertThat(failureOf(full.execute(new Open("new"))))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("maxStateBytes is 100000");
        assertThat(full.execute(new Deposit("user7", 1)).join()).isEqualTo(2);
        full.execute(script((state, context) -> state.accounts.remove("user1"))).join();
        full.execute(script((state, context) -> state.accounts.clear())).join();
        full.execute(new Open("new")).join();
        assertThat(full.read(new Names()).join()).containsExactly("new");
    }

    @Test
    void scheduledCommandRunsOnceUnlessCancelledAlsoAfterARestart() throws IOException {
        Replicated<Bank> first = one.start(0, builder());
        Do failing = script((state, context) -> {
            state.count = 100;
            throw new Overdrawn();
        });
        first.execute(script((state, context) -> {
                    context.schedule("a", context.now().plusMillis(1), new Deposit("replaced", 1));
                    context.schedule("a", context.now().plusMillis(900), new Deposit("last", 1));
                    context.schedule("b", context.now().plusMillis(1), new Deposit("cancelled", 1));
                    context.schedule("c", context.now().plusSeconds(600), new Deposit("cancelled", 1));
                    context.schedule("d", context.now().minusSeconds(5), new Deposit("past", 1));
                    context.schedule("e", context.now(), failing);
                    assertThat(context.cancel("b")).isTrue();
                }))
                .join();

        Replicated<Bank> bank = one.start(0, builder());

        until(() -> bank.read(new Names()).join().contains("last"));
        bank.execute(script((state, context) -> assertThat(List.of("a", "b", "c", "d", "e"))
                        .filteredOn(context::cancel)
                        .containsExactly("c", "e")))
                .join();
        assertThat(bank.read(new Names()).join()).containsExactly("last", "past");
        assertThat(count(bank)).isEqualTo(2);
    }

    @Test
    void eachMemberIsToldOfChanges() throws IOException {
        List<Map<String, Long>> mirrors = new ArrayList<>();
        Map<Integer, Long> counts = new ConcurrentHashMap<>();
        for (int number = 0; number < 3; number++) {
            three.start(number, mirrored(mirrors, counts));
        }
        Replicated<Bank> bank = three.member(0);
        List.of("ana", "bo", "ana")
                .forEach(name -> bank.execute(new Deposit(name, 2)).join());
        until(() -> mirrors.stream().allMatch(Map.of("ana", 4L, "bo", 2L)::equals));
        byte[] backup;
        try (InputStream in = bank.node().openBackup().join()) {
            backup = in.readAllBytes();
        }

        bank.execute(script((state, context) -> state.accounts.remove("bo"))).join();
        bank.execute(new Deposit("cy", 1)).join();
        until(() -> mirrors.stream().allMatch(Map.of("ana", 4L, "cy", 1L)::equals));
        until(() -> counts.equals(Map.of(1, 4L, 2, 4L, 3, 4L)));

        three.rollBack(backup);
        until(() -> mirrors.stream().allMatch(Map.of("ana", 4L, "bo", 2L)::equals));
        assertThat(three.<Bank>member(1).execute(new Deposit("bo", 1)).join()).isEqualTo(3);
        three.start(2, mirrored(mirrors, counts));
        until(() -> mirrors.get(3).equals(Map.of("ana", 4L, "bo", 3L)));
    }

    private static Replicated.Builder<Bank> mirrored(List<Map<String, Long>> mirrors, Map<Integer, Long> counts) {
        Map<String, Long> mirror = new ConcurrentHashMap<>();
        mirrors.add(mirror);
        int number = mirrors.size();
        return builder()
                .onChange(state -> counts.put(number, state.count))
                .onRowChange(
                        state -> state.accounts,
                        (name, account) -> mirror.compute(name, (any, old) -> account == null ? null : account.cents));
    }

    @Test
    void theRandomNumbersOfACommandCannotBeGuessed() throws IOException {
        CompletableFuture<Random> generator = new CompletableFuture<>();

        one.start(0, builder())
                .execute(script((state, context) -> generator.complete(context.random())))
                .join();

        assertThat(generator.join()).isInstanceOf(SecureRandom.class);
    }

    @Test
    void aListenerGetsItsRowsAgainAfterAFullHeap() throws IOException {
        AtomicBoolean isFull = new AtomicBoolean(true);
        Set<String> names = ConcurrentHashMap.newKeySet();
        Replicated<Bank> bank = one.start(0, builder().onRowChange(state -> state.accounts, (name, account) -> {
            if (isFull.getAndSet(false)) {
                throw new OutOfMemoryError();
            }
            names.add(name);
        }));
        bank.execute(new Deposit("ana", 1)).join();

        until(() -> names.contains("ana"));
    }

    @Test
    void aListenerIsCalledAgainAfterAnExceptionAndGetsOtherRowsMeanwhile() throws IOException {
        AtomicBoolean fails = new AtomicBoolean(true);
        Map<String, Long> cache = new ConcurrentHashMap<>();
        Replicated<Bank> bank = one.start(
                0,
                builder()
                        .onChange(state -> {
                            if (fails.get()) {
                                throw new IllegalStateException("The cache is unreachable");
                            }
                            cache.put("count", state.count);
                        })
                        .onRowChange(state -> state.accounts, (name, account) -> {
                            if (name.equals("ana") && fails.get()) {
                                cache.put("failures", 1L);
                                throw new IllegalStateException("The cache is unreachable");
                            }
                            cache.put(name, requireNonNull(account).cents);
                        }));
        bank.execute(new Deposit("ana", 1)).join();
        until(() -> cache.containsKey("failures"));
        bank.execute(new Deposit("ana", 1)).join();
        bank.execute(new Deposit("bo", 5)).join();
        until(() -> cache.containsKey("bo"));

        fails.set(false);

        until(() -> cache.equals(Map.of("failures", 1L, "ana", 2L, "bo", 5L, "count", 3L)));
    }

    @Test
    void operatorDropsAnEventThatFillsTheBacklog() throws IOException {
        List<String> delivered = new CopyOnWriteArrayList<>();
        Replicated<Bank> bank = one.start(0, builder().onEvent(String.class, (id, event) -> {
            if (event.equals("bad")) {
                throw new IOException("refused");
            }
            delivered.add(event.substring(0, 1));
        }));
        bank.execute(script((state, context) -> context.emit("bad"))).join();
        Do large = script((state, context) -> context.emit("x".repeat(1 << 20)));
        IntStream.range(0, 32).forEach(i -> bank.execute(large).join());
        assertThat(failureOf(bank.execute(large)))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("dropEvent");
        assertThat(bank.execute(new Deposit("ana", 1)).join()).isEqualTo(1);

        Replicated.PendingEvent first = bank.pendingEvents(1).join().get(0);
        assertThat(first.type()).isEqualTo("String");
        assertThat(first.json()).isEqualTo("[\"String\",\"bad\"]");
        assertThat(delivered).isEmpty();
        assertThat(bank.dropEvent(first.id()).join()).isTrue();
        assertThat(bank.dropEvent(first.id()).join()).isFalse();

        until(() -> bank.pendingEvents(1).join().isEmpty());
        assertThat(delivered).hasSize(32).containsOnly("x");
    }

    @Test
    void remoteClientUsesCommandsAndQueries() throws IOException {
        List<String> addresses = FreePorts.addresses(3);
        for (int number = 0; number < 3; number++) {
            three.start(number, builder().serve(addresses.get(number)));
        }
        try (ReplicatedClient<Bank> client = ReplicatedClient.start(addresses)) {
            assertThat(client.execute(new Deposit("ana", 5)).join()).isEqualTo(5);
            String id = client.execute(new Open("bo")).join().id;
            three.stop(three.leader());

            assertThat(client.execute(new Deposit("ana", 1)).join()).isEqualTo(6);
            assertThat(client.read(new Find("bo")).join().id).isEqualTo(id);
            assertThat(client.read(new Names()).join()).containsExactly("ana", "bo");
            assertThat(((CommandFailedException) failureOf(client.read(new Find("cy")))).is(RuntimeException.class))
                    .isTrue();
            assertThat(failureOf(client.execute(new Do("none")))).isInstanceOf(CommandFailedException.class);
        }
    }

    static final class Counter {
        long count;
    }

    record Add() implements Command<Counter, Long> {
        @Override
        public Long applyTo(Counter counter, CommandContext context) {
            return ++counter.count;
        }
    }
}
