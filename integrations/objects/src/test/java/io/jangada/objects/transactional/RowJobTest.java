package io.jangada.objects.transactional;

import static io.jangada.objects.transactional.ObjectGroup.failureOf;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.RowJob;
import io.jangada.objects.ScheduledCommand;
import io.jangada.objects.StoredName;
import io.jangada.objects.Table;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class RowJobTest {
    private static final String LARGEST = "x".repeat((1 << 20) - 100);

    static final class Account {
        int charges;
        String text = "";
    }

    static final class Bank {
        final NavigableMap<Integer, Account> accounts = new Table<>();
        int broken = -1;
        int ends;
    }

    record Open(int from, int to, int chars) implements Command<Bank, Integer> {
        @Override
        public Integer applyTo(Bank bank, CommandContext context) {
            for (int id = from; id < to; id++) {
                bank.accounts.computeIfAbsent(id, any -> new Account()).text = "x".repeat(chars);
            }
            return to;
        }
    }

    record Break(int id) implements Command<Bank, Integer> {
        @Override
        public Integer applyTo(Bank bank, CommandContext context) {
            bank.broken = id;
            return id;
        }
    }

    record Charge() implements RowJob<Bank, Integer, Account> {
        @Override
        public Map<Integer, Account> rows(Bank bank) {
            return bank.accounts;
        }

        @Override
        public void visit(Bank bank, Integer id, Account account, CommandContext context) throws IOException {
            account.charges++;
            if (id == bank.broken) {
                throw new IOException("frozen");
            }
        }

        @Override
        public void finish(Bank bank, CommandContext context) {
            bank.ends++;
        }
    }

    enum Odd implements RowJob<Bank, Integer, Account> {
        /** Adds a row beyond the end, and removes the next one. */
        MOVE,
        DOWN_TO_TEN,
        /** Makes a few consecutive rows too large for one transaction. */
        GROW,
        NO_TABLE;

        @Override
        public Map<Integer, Account> rows(Bank bank) {
            return switch (this) {
                case MOVE, GROW -> bank.accounts;
                case DOWN_TO_TEN -> bank.accounts.headMap(50, false).descendingMap();
                case NO_TABLE -> new HashMap<>();
            };
        }

        @Override
        public void visit(Bank bank, Integer id, Account account, CommandContext context) {
            account.charges++;
            if (this == MOVE) {
                bank.accounts.put(bank.accounts.lastKey() + 1, new Account());
                bank.accounts.remove(id + 1);
            } else if (this == GROW) {
                account.text = id >= 7 && id < 12 ? LARGEST : account.text;
            } else if (id == 10) {
                context.cancel("Odd");
            }
        }
    }

    record Ended(int rows) {}

    @StoredName("Bank")
    static final class NextBank {
        final Map<Integer, Account> customers = new Table<>();
        int broken = -1;
        int ends;
    }

    @StoredName("Charge")
    record NextCharge() implements RowJob<NextBank, Integer, Account> {
        @Override
        public Map<Integer, Account> rows(NextBank bank) {
            return bank.customers;
        }

        @Override
        public void visit(NextBank bank, Integer id, Account account, CommandContext context) {
            account.charges++;
        }

        @Override
        public void finish(NextBank bank, CommandContext context) {
            context.emit(new Ended(bank.customers.size()));
        }
    }

    @RegisterExtension
    final ObjectGroup one = new ObjectGroup(1);

    @RegisterExtension
    final ObjectGroup three = new ObjectGroup(3);

    private static Replicated.Builder<Bank> builder() {
        return Replicated.transactional(Bank::new).commands(Open.class, Break.class, Charge.class, Odd.class);
    }

    /** Returns the number of rows for each number of charges. */
    private static Map<Integer, Long> count(Map<Integer, Account> rows) {
        return rows.values().stream().collect(Collectors.groupingBy(row -> row.charges, Collectors.counting()));
    }

    private static Map<Integer, Long> chargesAtTheEnd(Replicated<Bank> bank) {
        until(() -> bank.scheduled(1).join().isEmpty());
        return bank.read(state -> count(state.accounts)).join();
    }

    private static ScheduledCommand job(Replicated<?> bank) {
        return bank.scheduled("Charge").join().orElseThrow();
    }

    /** Starts a job on 100 rows, and waits until it has failed at the row 40. */
    private Replicated<Bank> stuck() throws IOException {
        Replicated<Bank> bank = one.start(0, builder());
        bank.execute(new Open(0, 100, 0)).join();
        bank.execute(new Break(40)).join();
        bank.execute(new Charge()).join();
        until(() -> bank.runScheduled("Charge").join()
                && job(bank).rowsDone() == 40
                && job(bank).failures() > 0);
        return bank;
    }

    @Test
    void aJobVisitsEachRowOnceAcrossAFailover() throws IOException {
        Replicated<Bank> first = three.start(0, builder());
        three.start(1, builder());
        three.start(2, builder());
        first.execute(new Open(0, 5_000, 0)).join();
        first.execute(new Break(4_999)).join();
        first.execute(new Charge()).join();
        until(() -> job(first).rowsDone() > 0);

        int leader = three.leader();
        three.stop(leader);
        Replicated<Bank> bank = three.member((leader + 1) % 3);
        bank.execute(new Break(-1)).join();
        bank.runScheduled("Charge").join();

        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(1, 5_000L));
        assertThat(bank.read(state -> state.ends).join()).isEqualTo(1);
        three.assertEqualReplicas();
    }

    @Test
    void aFailingRowIsListedAndTheJobCanBeCancelledButNotStartedTwice() throws IOException {
        Replicated<Bank> bank = stuck();

        assertThat(job(bank).rowsLeft()).isEqualTo(60);
        assertThat(job(bank).lastError()).contains("RowJobTest.java", "The row 40", "IOException: frozen");
        assertThat(failureOf(bank.execute(new Charge()))).hasMessageContaining("has that name");
        assertThat(bank.cancelScheduled("Charge").join()).isTrue();
        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(1, 40L, 0, 60L));
        assertThat(bank.read(state -> state.ends).join()).isZero();
    }

    @Test
    void theLargestRowsFitIntoItsTransactions() throws IOException {
        Replicated<Bank> bank = one.start(0, builder());
        bank.execute(new Open(0, 20, 0)).join();
        for (int id = 20; id < 24; id++) {
            bank.execute(new Open(id, id + 1, LARGEST.length())).join();
        }

        bank.execute(new Charge()).join();

        until(() -> bank.scheduled(1).join().stream().allMatch(job -> job.failures() > 0));
        assertThat(bank.scheduled(1).join()).isEmpty();
        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(1, 24L));

        bank.execute(Odd.GROW).join();
        until(() -> !bank.runScheduled("Odd").join());
        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(2, 24L));
    }

    @Test
    void aJobCanUseAViewChangeItsTableAndCancelItself() throws IOException {
        Replicated<Bank> bank = one.start(0, builder());
        bank.execute(new Charge()).join();
        until(() -> bank.read(state -> state.ends).join() == 1);
        bank.execute(new Open(0, 100, 0)).join();

        bank.execute(Odd.DOWN_TO_TEN).join();
        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(1, 40L, 0, 60L));
        bank.execute(Odd.MOVE).join();
        assertThat(chargesAtTheEnd(bank)).isEqualTo(Map.of(2, 20L, 1, 30L, 0, 50L));
        assertThat(failureOf(bank.execute(Odd.NO_TABLE))).hasMessageContaining("Odd.rows returns no table");
    }

    private static Replicated.Builder<NextBank> renamed(CompletableFuture<Ended> end) {
        return Replicated.transactional(NextBank::new)
                .commands(NextCharge.class)
                .onEvent(Ended.class, (id, event) -> end.complete(event))
                .migration("customers", steps -> steps.rename("Bank.accounts", "customers"));
    }

    @Test
    void aJobContinuesInARenamedTableAndReportsItsEnd() throws IOException {
        stuck();
        CompletableFuture<Ended> end = new CompletableFuture<>();

        Replicated<NextBank> bank = one.start(0, renamed(end));
        bank.runScheduled("Charge").join();

        assertThat(end.join()).isEqualTo(new Ended(100));
        assertThat(bank.read(state -> count(state.customers)).join()).isEqualTo(Map.of(1, 100L));
    }

    @Test
    void aMigrationErasesTheErrorOfAJobBecauseItCanHaveDroppedValues() throws IOException {
        stuck();

        Replicated<NextBank> bank = one.start(0, renamed(new CompletableFuture<>()));

        assertThat(bank.scheduled(1).join()).allMatch(job -> job.lastError() == null);
    }

    @Test
    void aJobWaitsForItsOperatorAfterItsKeysAreConverted() throws IOException {
        stuck();
        Replicated.Builder<Bank> reversed = builder()
                .migration("reverse", steps -> steps.convertKeys("Bank.accounts", Integer.class, id -> 99 - id));

        Replicated<Bank> bank = one.start(0, reversed);
        bank.execute(new Break(-1)).join();
        bank.runScheduled("Charge").join();

        until(() -> String.valueOf(job(bank).lastError()).contains("convert_keys Bank.accounts"));
        assertThat(bank.read(state -> count(state.accounts)).join()).isEqualTo(Map.of(1, 40L, 0, 60L));
    }
}
