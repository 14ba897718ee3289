package io.jangada.objects.simulation;

import io.jangada.api.Observation;
import io.jangada.api.ReadLevel;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.objects.Replicated;
import io.jangada.objects.SimulatedReplica;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.simulation.BankModel.View;
import io.jangada.objects.simulation.BankProgram.Attempt;
import io.jangada.objects.simulation.BankProgram.Ending;
import io.jangada.objects.simulation.BankProgram.Order;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.objects.simulation.BankReleases.Ledger;
import io.jangada.session.SessionClock;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNode;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One process of a member, with one release of the application. */
final class BankProcess {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    private static final long COMMAND_NANOS = 500 * MILLI;
    private static final long DEADLINE_NANOS = 4 * SECOND;
    private static final List<Integer> SHORT_DEADLINES_MILLIS = List.of(300, 300, 700);
    private static final int MAX_CLOCK_READINGS = 100_000;

    private static final List<Ending> TIMER_ENDINGS =
            List.of(Ending.SLOW, Ending.HANGS, Ending.TOO_LARGE, Ending.THROWS, Ending.THROWS_ERROR);

    /** The data folder of a member, and the membership with which it starts. */
    record Folder(NodeId id, VirtualNode disk, Membership first) {}

    final Folder folder;
    final boolean second;

    /** True if a proposal times out on a slow link, although it commits. */
    final boolean hasShortTimeout;

    final VirtualProcess process;
    final SimulatedReplica<Ledger> replica;

    /** The balances that the listener for rows has reported. */
    final Map<String, Long> cache = new TreeMap<>();

    private final TransactionRun run;
    private final SimRandom random;
    private final BankHistory history;

    BankProcess(TransactionRun run, Folder folder, boolean second) {
        this.run = run;
        this.random = run.random;
        this.history = run.history;
        this.folder = folder;
        this.second = second;
        hasShortTimeout = run.hasShortDeadlines || random.chance(0.3);
        process = new VirtualProcess(run.time);
        process.shiftWallClock(random.between(-500, 500));
        run.wrongClock.started(folder.id, process);
        long lagNanos = random.pick(List.of(MILLI / 10, MILLI, 15 * MILLI));
        Surroundings surroundings = new Surroundings(
                new CountingClock(), task -> process.after(random.exponential(lagNanos), task), ProcessOutside::new);
        NodeConfig config = config();
        replica = new SimulatedReplica<>(
                builder(second), machine -> folder.disk.start(process, config, machine), surroundings);
        replica.deliverWith(this::arrive);
        Observation _ = replica.node().whileLeading(term -> {
            history.latestTerm = Math.max(history.latestTerm, term.term());
            history.leaderships.add(() -> process.isAlive() && term.isActive());
        });
    }

    /** Delivers a handed command or its reply. The network alone delays and repeats too few of them. */
    private void arrive(Runnable message) {
        if (run.hasFaults() && run.hasShortDeadlines && random.chance(0.2)) {
            process.after(random.between(300, 400) * MILLI, message);
            return;
        }
        message.run();
        if (run.hasFaults() && random.chance(run.hasShortDeadlines ? 0.8 : 0.2)) {
            long nanos = random.chance(0.3) ? random.exponential(20 * MILLI) : random.between(300, 600) * MILLI;
            process.after(nanos, message);
        }
    }

    private NodeConfig config() {
        RaftConfig raft = new RaftConfig(
                folder.id,
                folder.first,
                Timing.ofMillis(150, 400, 700),
                Limits.DEFAULT
                        .withMaxCommandBytes(BankProgram.ENTRY_BYTES)
                        .withMaxUncommittedBytes(random.chance(0.25) ? BankProgram.ENTRY_BYTES + 512 : 1 << 20),
                SnapshotLimits.DEFAULT.withTrailingEntries(2),
                Options.DEFAULT);
        // Low limits let an outcome fail while the leader stays, and a short timeout also while the outcome commits.
        return NodeConfig.of(raft)
                .withRequestTimeout(Duration.ofMillis(hasShortTimeout ? 150 : 5_000))
                .withSnapshots(new SnapshotPolicy(random.between(10, 120), Long.MAX_VALUE));
    }

    Replicated.Builder<Ledger> builder(boolean ofSecond) {
        Replicated.Builder<Ledger> builder = ofSecond
                ? Replicated.<Ledger>transactional(BankReleases.Second.Bank::new)
                        .added("Card.code", 0L)
                        .commands(BankProgram.Tag.class)
                        .onEvent(BankProgram.Tagged.class, this::deliver)
                : Replicated.transactional(BankReleases.First.Bank::new);
        if (random.chance(0.3)) {
            builder.onChange(bank -> history.sawStale(View.of(bank)));
        }
        long deadlineNanos = run.hasShortDeadlines ? random.pick(SHORT_DEADLINES_MILLIS) * MILLI : DEADLINE_NANOS;
        return builder.commands(BankProgram.Book.class, BankServices.Open.class, BankServices.Pay.class)
                .commands(BankServices.Tick.class, BankServices.Start.class, BankServices.Count.class)
                .keyLifetime(Duration.ofMillis(run.services.keyMillis))
                .onEvent(BankProgram.Booked.class, this::deliver)
                .onEvent(BankProgram.Oversized.class, this::deliver)
                .onRowChange(Ledger::accounts, (key, row) -> rowChanged("cents " + key, row == null ? 0 : row.cents()))
                .commandTimeLimit(Duration.ofNanos(COMMAND_NANOS))
                .options(options -> options.withAttemptTimeout(Duration.ofSeconds(1))
                        .withDeadline(Duration.ofNanos(deadlineNanos)));
    }

    private void rowChanged(String key, long cents) {
        cache.put(key, cents);
        history.staleRows.add(Map.entry(key, cents));
    }

    private void deliver(long id, BankProgram.Notice notice) throws IOException {
        if ((run.hasFaults() && random.chance(0.1)) || (run.refusesTags() && notice instanceof BankProgram.Tagged)) {
            history.seen.add("listener fails");
            run.mayDropEvent(this);
            throw new IOException("The receiver is unreachable");
        }
        history.require(run.wrongClock.isPast(id / 1_000), "event " + id + " has an id from a wrong clock");
        history.delivered(id, notice);
        if (run.hasFaults() && random.chance(0.03)) {
            history.seen.add("listener blocks");
            run.threads.block(process, random.exponential(SECOND / 2));
        }
    }

    CompletableFuture<Receipt> execute(Order order) {
        CompletableFuture<Receipt> result = replica.execute(order.command());
        history.called(this, order, result);
        // The second step starts after a pause of the process.
        process.after(
                DEADLINE_NANOS,
                () -> process.after(
                        TransactionRun.MAX_PAUSE_NANOS + SECOND,
                        () -> history.require(result.isDone(), order + " has not ended by its deadline")));
        return result;
    }

    /** Reads the state, and then tries to change it. */
    CompletableFuture<View> read(ReadLevel level, boolean hangs) {
        CompletableFuture<View> result = replica.read(level, bank -> {
            history.require(bank.indexesAgree(), "an index differs from its table in a query");
            View view = View.of(bank);
            bank.add(0, 1);
            bank.removeCard(1);
            bank.nextPosition();
            history.require(bank.indexesAgree(), "an index lacks the changes of its query");
            bank.add(0, 1);
            history.require(bank.indexesAgree(), "an index lacks a change after a lookup");
            if (hangs) {
                run.threads.block(process, 2 * DEADLINE_NANOS);
            }
            return view;
        });
        history.read(level.equals(ReadLevel.LINEARIZABLE), result);
        return result;
    }

    /** Reports endless work, which takes no virtual time and would stall the seed. */
    private final class CountingClock implements SessionClock {
        private int readings;

        @Override
        public long nanoTime() {
            history.require(++readings != MAX_CLOCK_READINGS, "a member works without end");
            return process.nanoTime();
        }

        @Override
        public long epochMillis() {
            return process.epochMillis();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            process.after(delayNanos, task);
        }
    }

    private final class ProcessOutside extends BankProgram.Outside {
        private static final long serialVersionUID = 1L;

        @Override
        Attempt begin(Order order) {
            Ending ending = order.ending();
            if (ending == Ending.VARIES) {
                List<Ending> endings = order.id() < 0 ? TIMER_ENDINGS : run.endings;
                Ending unusual = order.id() < 0 && random.chance(0.5) ? Ending.THROWS : random.pick(endings);
                ending = run.hasFaults() && random.chance(0.5) ? unusual : Ending.RETURNS;
            }
            run.wrongClock.commandRuns();
            return history.begin(order, ending);
        }

        @Override
        long serve(BankServices.Kind kind) {
            long token = run.services.nextToken();
            if (run.hasFaults() && random.chance(0.08)) {
                history.seen.add(kind + " throws");
                throw new IllegalStateException("The service has failed");
            } else if (run.hasFaults() && random.chance(0.2)) {
                run.threads.block(process, random.exponential(10 * MILLI));
            }
            run.mayEndLeadership(BankProcess.this, 0.03);
            return token;
        }

        @Override
        void end(Attempt attempt, Ledger bank) {
            // In the other runs, the indexes are older than their tables.
            history.require(attempt.token() % 2 == 0 || bank.indexesAgree(), "an index is wrong in " + attempt);
            if (bank.hasDuplicate()) {
                history.duplicates.add(attempt.order().id());
            }
            switch (attempt.ending()) {
                case SLOW ->
                    run.threads.block(process, random.between(0, random.chance(0.5) ? 30 * MILLI : COMMAND_NANOS));
                case HANGS -> run.threads.block(process, COMMAND_NANOS * random.pick(List.of(2, 3, 10_000)));
                case ENDS_JVM -> {
                    run.crash(BankProcess.this);
                    run.threads.block(process, 0);
                }
                default -> {}
            }
            history.blocked.add(attempt.token());
            long startNanos = run.time.now();
            TransactionRun.Fault fault = run.mayEndLeadership(BankProcess.this, 0.08);
            if (run.time.now() == startNanos) {
                history.blocked.remove(attempt.token());
            }
            if (fault != null && attempt.ending() == Ending.RETURNS && !bank.hasDuplicate()) {
                history.endangered.put(attempt.token(), fault);
            }
        }
    }
}
