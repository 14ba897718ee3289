package io.jangada.testkit.conformance;

import static io.jangada.core.step.WriteBatch.KEEP_ALL;
import static io.jangada.testkit.conformance.Expectations.require;
import static io.jangada.testkit.conformance.Expectations.requireEqual;
import static io.jangada.testkit.conformance.ModelledLog.commands;

import io.jangada.api.spi.Storage;
import io.jangada.core.config.Limits;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** The rules of {@link Storage}. */
record LogChecks(StoreFixture<? extends Storage> fixture) {
    private static final Membership MEMBERS = Membership.ofVoters(NodeId.of(1), NodeId.of(2));

    private interface Rule {
        void check(ModelledLog log) throws Exception;
    }

    List<ConformanceCheck> all() {
        return List.of(
                check(
                        "a new log is empty",
                        log -> requireEqual("recovered()", log.store().recovered(), LogState.EMPTY)),
                check("term and vote survive a restart", LogChecks::votes),
                check("entries of all types and sizes survive a restart", LogChecks::entries),
                check("a read respects its limits", LogChecks::limits),
                check("truncation removes a suffix", LogChecks::truncation),
                check("compaction removes a prefix", LogChecks::compaction),
                check("a reset removes all entries", LogChecks::reset),
                check("random batches match a model", LogChecks::randomBatches),
                new ConformanceCheck("the incarnation identifies the data", this::incarnation),
                new ConformanceCheck("acknowledged positions survive a restart", this::acknowledgedPositions),
                new ConformanceCheck("unsynced writes are lost only from the end", this::unsyncedWrites),
                new ConformanceCheck("reads can run during writes", this::concurrentReads));
    }

    private ConformanceCheck check(String name, Rule rule) {
        return new ConformanceCheck(name, scope -> {
            ModelledLog log = new ModelledLog(scope, fixture);
            rule.check(log);
            log.verifyAcrossRestart();
        });
    }

    private static void votes(ModelledLog log) throws Exception {
        log.vote(1, NodeId.NONE);
        log.vote(1, NodeId.of(Long.MAX_VALUE));
        log.verifyAcrossRestart();
        log.append(1, 1);
        log.verifyAcrossRestart();
        log.vote(1L << 40, NodeId.NONE);
    }

    private static void entries(ModelledLog log) throws IOException {
        log.vote(3, NodeId.NONE);
        log.write(
                null,
                null,
                KEEP_ALL,
                List.of(
                        Entry.noOp(1, 1),
                        Entry.membership(2, 1, MEMBERS),
                        Entry.command(3, 1, new byte[0]),
                        Entry.time(4, 3, 1L << 41),
                        Entry.command(5, 3, CheckScope.bytes(1, Limits.DEFAULT.maxCommandBytes()))));
        log.append(300, 3);
    }

    private static void limits(ModelledLog log) throws IOException {
        log.append(5, 1);
        log.store().sync();
        log.append(5, 1);
        int weight = log.entry(1).weight();
        log.requireRead(4, 7, Integer.MAX_VALUE, commands(4, 4, 1));
        log.requireRead(4, 10, 3 * weight, commands(4, 3, 1));
        log.requireRead(4, 10, 3 * weight - 1, commands(4, 2, 1));
        log.requireRead(4, 10, 1, commands(4, 1, 1));
    }

    private static void truncation(ModelledLog log) throws Exception {
        log.append(8, 1);
        log.write(null, null, KEEP_ALL, List.of(Entry.membership(9, 1, MEMBERS)));
        log.store().sync();
        log.write(new HardState(2, NodeId.NONE), null, 4, commands(5, 2, 2));
        log.verifyAcrossRestart();
        log.write(null, null, 0, List.of());
    }

    private static void compaction(ModelledLog log) throws Exception {
        log.write(new HardState(2, NodeId.of(2)), null, KEEP_ALL, List.of(Entry.membership(1, 1, MEMBERS)));
        log.append(4, 1);
        log.append(5, 2);
        log.moveBase(3, 1, false);
        log.verifyAcrossRestart();
        log.moveBase(10, 2, false);
        log.verifyAcrossRestart();
        log.append(1, 2);
    }

    private static void reset(ModelledLog log) throws Exception {
        log.append(10, 1);
        log.vote(3, NodeId.of(2));
        log.moveBase(5, 2, true);
        log.verifyAcrossRestart();
        log.moveBase(1L << 40, 3, true);
        log.append(2, 3);
        log.verifyAcrossRestart();
        // A node that has lost its snapshot starts its log again.
        log.moveBase(0, 0, true);
        log.append(2, 1);
    }

    private static void randomBatches(ModelledLog log) throws Exception {
        Random random = new Random(1);
        for (int term = 1; term <= 200; term++) {
            long first = log.baseIndex();
            long last = log.lastIndex();
            LogBase base = null;
            if (random.nextInt(20) == 0) {
                first += 1 + random.nextInt(30);
                last = first;
                base = new LogBase(first, term, true);
            } else if (last > first && random.nextInt(5) == 0) {
                first = random.nextLong(first, last) + 1;
                base = new LogBase(first, log.entry(first).term(), false);
            }
            boolean truncates = last > first && random.nextInt(4) == 0;
            long after = truncates ? random.nextLong(first, last) : last;
            HardState vote = new HardState(term, NodeId.of(1 + random.nextInt(3)));
            log.write(vote, base, truncates ? after : KEEP_ALL, commands(after + 1, random.nextInt(8), term));
            log.verifyEntries();
            if (term % 50 == 0) {
                log.verifyAcrossRestart();
            } else if (random.nextInt(8) == 0) {
                log.store().sync();
            }
        }
    }

    private void incarnation(CheckScope scope) throws Exception {
        RestartableStore<Storage> store = new RestartableStore<>(scope, fixture);
        long incarnation = store.get().incarnation();
        require(incarnation != 0, "incarnation() is 0");
        requireEqual("incarnation() after a restart", store.restart().incarnation(), incarnation);
        require(
                new ModelledLog(scope, fixture).store().incarnation() != incarnation,
                "two stores have one incarnation");
    }

    /** A node that has lost its snapshot resets its log, but must still vote as if it had the entries. */
    private void acknowledgedPositions(CheckScope scope) throws Exception {
        ModelledLog log = new ModelledLog(scope, fixture);
        log.append(10, 1);
        Promised lost = new Promised(new LogPosition(9, 1), new LogPosition(10, 1));
        LogBase start = new LogBase(0, 0, true);
        log.store().write(new WriteBatch(2, null, start, KEEP_ALL, List.of(), lost, WriteBatch.SalvageFate.KEEP));
        log.store().write(new WriteBatch(3, null, KEEP_ALL, commands(1, 2, 1)));
        log.store().sync();
        requireEqual("recovered().promised()", log.restart().promised(), lost);
    }

    private void unsyncedWrites(CheckScope scope) throws Exception {
        ModelledLog log = new ModelledLog(scope, fixture);
        log.append(5, 1);
        log.store().sync();
        log.append(5, 2);
        log.append(5, 3);
        LogState state = log.restart();
        long last = state.lastIndex();
        require(last >= 5 && last <= 15, "the last index is " + last + ", but 5 of 15 entries were synced");
        log.requireRead(
                1,
                15,
                Integer.MAX_VALUE,
                LongStream.rangeClosed(1, last).mapToObj(log::entry).toList());
        require(
                state.hardState().term() >= log.entry(last).term(),
                "entry " + log.entry(last) + " is durable, but the term that was written before it is not");
    }

    private void concurrentReads(CheckScope scope) throws Exception {
        ModelledLog log = new ModelledLog(scope, fixture);
        log.append(10, 1);
        AtomicLong written = new AtomicLong(10);
        Future<?> writer = scope.inBackground(() -> {
            for (int batch = 1; batch <= 200; batch++) {
                log.append(10, 1);
                written.set(log.lastIndex());
                if (batch % 20 == 0) {
                    log.store().sync();
                }
            }
            return true;
        });
        Random random = new Random(1);
        do {
            long last = random.nextBoolean() ? written.get() : random.nextLong(10, written.get() + 1);
            log.requireRead(last - 9, last, Integer.MAX_VALUE, commands(last - 9, 10, 1));
        } while (!writer.isDone() && !Thread.currentThread().isInterrupted());
        writer.get();
        log.verifyAcrossRestart();
    }
}
