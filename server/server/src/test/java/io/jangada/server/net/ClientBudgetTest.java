package io.jangada.server.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.net.ClientBudget.Use;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules of the budget without threads and clocks. */
class ClientBudgetTest {
    private static final int MIB = 1 << 20;
    private static final int PIECE = 16 << 10;

    private final ClientBudget budget = new ClientBudget(64 * MIB);
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    private Account connect(int address) throws UnknownHostException {
        InetAddress remote = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) address});
        return requireNonNull(budget.open(remote, tasks::add));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void ticks(int count) {
        for (int i = 0; i < count; i++) {
            budget.tick();
            runTasks();
        }
    }

    private static long fill(Account account, Use use, long step) {
        Charge charge = account.charge(limit -> {});
        long bytes = 0;
        while (charge.tryAdd(use, step)) {
            bytes += step;
        }
        return bytes;
    }

    /** A request that arrives in pieces and is then parsed and executed. */
    private final class Upload {
        final Account account;
        final Charge charge;
        long missing;
        boolean paused;
        boolean done;
        boolean revoked;

        Upload(Account account, long bytes) {
            this.account = account;
            this.missing = bytes;
            this.charge = account.charge(limit -> revoke());
            charge.setReceiving(true);
        }

        private void revoke() {
            revoked = true;
            charge.close();
        }

        /** Passes on one piece if the server reads, and returns whether it tried. */
        boolean send() {
            if (paused || missing == 0 || revoked) {
                return false;
            }
            paused = account.admit(PIECE, () -> paused = false) < 0;
            if (!paused) {
                charge.add(Use.REQUESTS, PIECE);
                charge.moved(PIECE);
                missing -= PIECE;
            }
            if (missing == 0) {
                charge.setReceiving(false);
                charge.withWork(3 * MIB, () -> {
                    done = true;
                    charge.close();
                });
            }
            runTasks();
            return true;
        }

        Upload sendAll() {
            while (send()) {
                assertThat(revoked).isFalse();
            }
            return this;
        }
    }

    @ParameterizedTest
    @EnumSource(Use.class)
    void largeConnectionsStopFirstAndOneAddressLeavesMemoryForOthers(Use use) throws Exception {
        assertThat(fill(connect(1), use, PIECE)).isGreaterThan(12 * MIB);
        assertThat(fill(connect(1), use, PIECE)).as("a modest connection").isBetween(240_000L, 270_000L);
        Account small = connect(1);
        long added;
        do {
            added = fill(connect(1), use, 100_000);
        } while (added > 0);
        assertThat(fill(connect(2), use, 100_000)).isPositive();
        connect(3).charge(limit -> {}).add(use, 64 * MIB);
        assertThat(fill(small, use, 1_000)).as("the allowance").isEqualTo(16_000);
    }

    @Test
    void workContinuesWhileWatchesAndRequestsFillTheirShares() throws Exception {
        assertThat(fill(connect(1), Use.LASTING, PIECE)).isPositive();
        Upload holderOfTheTurn = new Upload(connect(1), 100 * MIB).sendAll();
        assertThat(holderOfTheTurn.paused).isTrue();
        assertThat(fill(connect(1), Use.WORK, MIB)).isGreaterThanOrEqualTo(10 * MIB);
    }

    @Test
    void anotherAddressCanWatchAfterOneHasFilledItsShare() throws Exception {
        assertThat(fill(connect(1), Use.LASTING, 1_000)).isGreaterThan(25 * MIB);
        assertThat(fill(connect(2), Use.LASTING, 1_000)).isGreaterThan(4 * MIB);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void halfReceivedRequestsOfThreeTimesTheBudgetAllSucceed(int seed) throws Exception {
        List<Upload> uploads = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            uploads.add(new Upload(connect(1), MIB));
        }
        Random random = new Random(seed);
        long mostBytes = 0;
        for (int step = 0; step < 3_000_000; step++) {
            if (uploads.get(random.nextInt(uploads.size())).send()) {
                mostBytes = Math.max(mostBytes, budget.usedBytes(Use.REQUESTS));
            }
        }
        assertThat(uploads.stream().filter(upload -> upload.done).count()).isEqualTo(200);
        assertThat(mostBytes).isLessThan(24 * MIB);
        assertThat(budget.usedBytes(Use.REQUESTS) + budget.usedBytes(Use.WORK)).isZero();
    }

    @Test
    void aStalledClientKeepsItsMemoryUntilAnotherCallWaitsForASecond() throws Exception {
        Upload stalled = new Upload(connect(1), 100 * MIB);
        stalled.charge.add(Use.REQUESTS, 30 * MIB);
        ticks(1_000);
        assertThat(stalled.revoked).isFalse();

        Upload waiting = new Upload(connect(1), MIB).sendAll();
        ticks(19);
        assertThat(waiting.paused && !stalled.revoked).isTrue();
        ticks(2);
        assertThat(stalled.revoked && waiting.sendAll().done).isTrue();
        assertThat(budget.refusals(Limit.STALLED_CLIENT)).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, MIB})
    void aTrickleIsNoProgress(int bytesPerTick) throws Exception {
        Upload reader = new Upload(connect(1), 0);
        reader.charge.setReceiving(false);
        reader.charge.sending(62 * MIB);
        Upload waiting = new Upload(connect(1), PIECE).sendAll();
        for (int i = 0; i < 100; i++) {
            reader.charge.moved(bytesPerTick);
            ticks(1);
        }
        assertThat(reader.revoked).isEqualTo(bytesPerTick < MIB).isEqualTo(waiting.done);
    }

    @Test
    void aClientIsNotStalledWhileTheServerReadsItSlowly() throws Exception {
        Upload slow = new Upload(connect(1), 0);
        slow.charge.add(Use.REQUESTS, 4 * MIB);
        connect(1).charge(limit -> {}).await(100 * MIB, () -> {});
        for (int piece = 0; piece < 800; piece++) {
            assertThat(slow.account.admit(1024, () -> {})).isEqualTo(1024);
            slow.charge.moved(1024);
            ticks(piece % 8 == 7 ? 1 : 0);
        }
        assertThat(slow.revoked).isFalse();
        ticks(21);
        assertThat(slow.revoked).isTrue();
    }

    @Test
    void everyWaitEndsAndWatchesAreNotRevoked() throws Exception {
        List<String> revoked = new ArrayList<>();
        connect(1).charge(limit -> revoked.add("watches")).add(Use.LASTING, 30 * MIB);
        connect(1).charge(limit -> revoked.add("work")).add(Use.WORK, 33 * MIB);
        Upload waiting = new Upload(connect(1), PIECE).sendAll();
        ticks(200);
        assertThat(waiting.revoked).isFalse();
        ticks(1);
        assertThat(waiting.revoked).isTrue();
        assertThat(revoked).isEmpty();
        assertThat(budget.refusals(Limit.MEMORY_WAIT)).isOne();
    }

    @Test
    void aConnectionThatBlocksItselfLosesItsNewestRequests() throws Exception {
        Account account = connect(1);
        List<Upload> uploads = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            uploads.add(new Upload(account, MIB / 2));
            uploads.get(i).charge.add(Use.REQUESTS, MIB / 2);
        }
        assertThat(uploads.get(0).sendAll().paused).isTrue();
        ticks(1);
        assertThat(uploads.subList(0, 17)).allMatch(upload -> upload.sendAll().done);
        assertThat(uploads.subList(17, 50)).allMatch(upload -> upload.revoked);
    }

    @Test
    void keptWorkOutlivesItsCallAndItsConnection() throws Exception {
        Account account = connect(1);
        Charge call = account.charge(limit -> {});
        call.add(Use.WORK, MIB);
        CompletableFuture<?> work = new CompletableFuture<>();
        call.keepUntil(work);
        call.close();
        account.close();
        assertThat(call.tryAdd(Use.WORK, 1)).isFalse();
        assertThat(budget.usedBytes(Use.WORK)).isEqualTo(MIB);
        work.complete(null);
        assertThat(budget.usedBytes(Use.WORK) + budget.usedBytes(Use.LASTING)).isZero();
    }
}
