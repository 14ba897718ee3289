package io.jangada.verify.stored;

import io.jangada.backup.scheduled.ScheduledBackups;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import io.jangada.objects.ResultLostException;
import io.jangada.objects.RowJob;
import io.jangada.objects.ScheduledCommand;
import io.jangada.objects.Table;
import io.jangada.objects.TableIndex;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A replicated object with a migration, an index, keyed calls, repeating commands, jobs, and undelivered events. The
 * first part has the classes in {@link Old}, and the tail has their migration. The fixtures contain the names of these
 * classes and of their fields. A backup is a folder of {@link ScheduledBackups}.
 */
final class LedgerProgram implements Program {
    private static final Duration CENTURY = Duration.ofDays(36_500);

    private final Fixture fixture;
    private boolean isMigrated;
    private @Nullable Path firstSnapshot;
    private Replicated<? extends Book> ledger;

    /** The calls of the commands, which are the same before and after the migration. */
    interface Book {
        RowJob<?, ?, ?> job(String part);

        void open(String name, long amount);

        List<String> lines();
    }

    static final class Old {
        record Account(int euros) {}

        static final class Ledger implements Book {
            final Table<String, Old.Account> rows = new Table<>();

            @Override
            public Old.Visit job(String part) {
                return new Old.Visit(part);
            }

            @Override
            public void open(String name, long amount) {
                rows.put(name, new Old.Account((int) amount));
            }

            @Override
            public List<String> lines() {
                return List.copyOf(rows.keySet());
            }
        }

        record Visit(String part) implements Visiting<Old.Ledger, Old.Account> {
            @Override
            public Map<String, Old.Account> rows(Old.Ledger ledger) {
                return ledger.rows;
            }
        }

        private Old() {}
    }

    record Account(long cents, boolean active) {}

    static final class Ledger implements Book {
        final Table<String, Account> accounts = new Table<>();
        final TableIndex<Long, String, Account> byCents = accounts.unique(Account::cents);

        @Override
        public Visit job(String part) {
            return new Visit(part);
        }

        @Override
        public void open(String name, long amount) {
            accounts.put(name, new Account(amount, false));
        }

        @Override
        public List<String> lines() {
            return byCents.range(null, null)
                    .map(row -> row.getKey() + " " + row.getValue().cents + " " + row.getValue().active)
                    .toList();
        }
    }

    record Opened(String name) {}

    record Audited(String name) {}

    /** Opens an account, and returns its random amount. */
    record Open(String name) implements Command<Book, Long> {
        @Override
        public Long applyTo(Book book, CommandContext context) {
            long amount = context.random().nextInt(1_000_000);
            book.open(name, amount);
            return amount;
        }
    }

    /** Emits both events, and starts a repeating command and a job. */
    record Plan(String part) implements Command<Book, Boolean> {
        @Override
        public Boolean applyTo(Book book, CommandContext context) {
            context.emit(new Audited(part));
            context.emit(new Opened(part));
            Instant first = Instant.parse("2200-01-01T00:00:00Z");
            context.every("repeat " + part, first, Duration.ofDays(7), new Open("late"));
            context.forEachRow("job " + part, book.job(part));
            return true;
        }
    }

    /** Fails at the second row, so it stays scheduled. A visit that runs again changes an amount. */
    interface Visiting<S extends Book, V> extends RowJob<S, String, V> {
        String part();

        @Override
        default void visit(S book, String name, V row, CommandContext context) {
            if (!name.equals("first")) {
                throw new IllegalStateException("The job stays at this row");
            }
            new Open("visited " + part()).applyTo(book, context);
        }
    }

    record Visit(String part) implements Visiting<Ledger, Account> {
        @Override
        public Map<String, Account> rows(Ledger ledger) {
            return ledger.accounts;
        }
    }

    LedgerProgram(Fixture fixture) throws IOException {
        this.fixture = fixture;
        isMigrated = !fixture.isBeingWritten();
        ledger = start();
    }

    /** No listener accepts an event, so all events stay. */
    private Replicated<? extends Book> start() throws IOException {
        Replicated.Builder<? extends Book> builder = isMigrated
                ? Replicated.transactional(Ledger::new)
                        .commands(Visit.class)
                        .added("Account.active", true)
                        .migration(
                                "cents",
                                steps -> steps.rename("Ledger.rows", "accounts")
                                        .rename("Account.euros", "cents")
                                        .convert("Account.cents", Integer.class, euros -> euros * 100L))
                : Replicated.transactional(Old.Ledger::new).commands(Old.Visit.class);
        Path latest = fixture.folder().resolve("latest");
        if (Files.exists(fixture.backup()) && !Files.exists(latest)) {
            ScheduledBackups.downloadLatest(fixture.backup().toString(), latest);
        }
        return builder.commands(Open.class, Plan.class)
                .onEvent(Audited.class, LedgerProgram::refuse)
                .onEvent(Opened.class, LedgerProgram::refuse)
                .deliverEventsWhile(() -> false)
                .keyLifetime(CENTURY)
                .directory(fixture.data())
                .node(node -> fixture.alone(node, latest).retainedSnapshots(10))
                .start();
    }

    private static void refuse(long id, Object event) {
        throw new IllegalStateException("This event stays in the queue");
    }

    private void restart() throws IOException {
        ledger.close();
        ledger = start();
        ledger.read(Book::lines).join();
    }

    @Override
    public void writeStart() throws IOException {
        add("first");
        restart();
        writePart("start");
        fixture.snapshot(ledger.node());
    }

    @Override
    public void writeTail() throws IOException {
        firstSnapshot = snapshots().getLast();
        ledger.dropEvent(events().getFirst().id()).join();
        isMigrated = true;
        restart();
        writePart("tail");
        add("last");
    }

    private void writePart(String part) {
        ledger.execute("key " + part, new Open("keyed " + part)).join();
        ledger.execute(new Plan(part)).join();
        await(() -> ledger.scheduled("job " + part).join().orElseThrow().failures() > 0);
    }

    private List<Replicated.PendingEvent> events() {
        return ledger.pendingEvents(10).join();
    }

    private void await(BooleanSupplier condition) {
        Waiting.until("the ledger", Fixture.LIMIT, condition, () -> events() + " " + ledger.stats());
    }

    @Override
    public void add(String text) {
        ledger.execute(new Open(text)).join();
    }

    @Override
    public List<String> content() {
        List<String> content = new ArrayList<>();
        for (String part : List.of("start", "tail")) {
            content.add("key " + part + ": " + repeatCall(part));
            ScheduledCommand repeated =
                    ledger.scheduled("repeat " + part).join().orElseThrow();
            content.add(List.of(repeated.name(), repeated.type(), repeated.due(), repeated.period())
                    .toString());
            ScheduledCommand job = ledger.scheduled("job " + part).join().orElseThrow();
            content.add(List.of(job.name(), job.type(), job.rowsDone(), job.rowsLeft(), job.failures() > 0)
                    .toString());
        }
        events().forEach(event -> content.add("event " + event.id() + " " + event.type() + " " + event.json()));
        content.addAll(ledger.read(Book::lines).join());
        return content;
    }

    private String repeatCall(String part) {
        try {
            return "result "
                    + ledger.execute("key " + part, new Open("keyed " + part)).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ResultLostException) {
                return "ran before the migration";
            }
            throw e;
        }
    }

    @Override
    public void backUp(Path folder) throws IOException {
        try (var backups = ScheduledBackups.start(ledger.node(), folder.toString(), Duration.ofDays(1), 1)) {
            await(() -> backups.lastSuccess().isPresent());
        }
    }

    /** Deletes the snapshots that have followed changes of the schema, so that only the log has the migration. */
    @Override
    public void kill() throws IOException {
        for (Path snapshot : snapshots()) {
            if (!snapshot.equals(firstSnapshot)) {
                Files.delete(snapshot);
            }
        }
        Fixture.killThisProcess();
    }

    private List<Path> snapshots() throws IOException {
        try (Stream<Path> files = Files.list(fixture.data())) {
            return files.filter(file -> file.toString().endsWith(".snapshot"))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        ledger.close();
    }
}
