package io.jangada.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ForwardRequest;
import io.jangada.core.model.NodeId;
import io.jangada.seeds.Seeds;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ForwardWindowTest {
    private static final long RUN = 7L << 32;
    private final ForwardWindow window = new ForwardWindow();

    private static ForwardRequest request(long node, long term, long id) {
        return new ForwardRequest(NodeId.of(node), NodeId.of(1), term, id, new byte[0]);
    }

    private static boolean firstTime(ForwardedRequests ledger, ForwardRequest request) {
        return ledger.firstTime(request, request.requestId());
    }

    private static boolean neverAppended(ForwardedRequests ledger, ForwardRequest request) {
        return ledger.neverAppended(request, request.requestId());
    }

    private boolean first(long node, long id) {
        return window.firstTime(NodeId.of(node), id);
    }

    @Test
    void acceptsEachRequestOnceInAnyOrder() {
        assertThat(first(2, RUN + 5)).isTrue();
        assertThat(first(2, RUN + 3)).isTrue();
        assertThat(first(2, RUN + 5)).isFalse();
        assertThat(first(2, RUN + 3)).isFalse();
        assertThat(first(3, RUN + 5)).isTrue();
        assertThat(first(2, (8L << 32) + 5)).isTrue();
        assertThat(first(2, RUN)).isTrue();
    }

    @Test
    void requestsBeforeTheWindowAreRejected() {
        assertThat(first(2, RUN + 70_000)).isTrue();
        assertThat(first(2, RUN + 70_000 - 65_536)).isFalse();
        assertThat(first(2, RUN + 70_000 - 65_535)).isTrue();
        assertThat(first(2, RUN + 70_000 - 65_535)).isFalse();
    }

    @Test
    void agreesWithASet() {
        for (long seed = 0; seed < Seeds.count(20); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            ForwardWindow some = new ForwardWindow();
            Set<Long> seen = new HashSet<>();
            long highest = -1;
            long base = 0;
            for (int step = 0; step < 5_000; step++) {
                base += random.nextInt(100) == 0 ? random.nextInt(100_000) : random.nextInt(40);
                long id = Math.max(0, base - (random.nextInt(5) == 0 ? random.nextInt(90_000) : random.nextInt(50)));
                boolean expected = id > highest - 65_536 && seen.add(id);
                highest = Math.max(highest, id);
                assertThat(some.firstTime(NodeId.of(2), RUN + id))
                        .as("seed %s, id %s", seed, id)
                        .isEqualTo(expected);
            }
        }
    }

    /** Each restart of the node uses a new number for its requests. */
    @Test
    void aNodeThatRestartsOftenCanStillForwardAndDoesNotDisplaceOthers() {
        assertThat(first(3, RUN + 1)).isTrue();
        for (long run = 0; run < 500; run++) {
            assertThat(first(2, (run << 32) + 1)).isTrue();
            assertThat(first(2, (run << 32) + 1)).isFalse();
        }
        assertThat(first(3, RUN + 1)).isFalse();
    }

    @Test
    void aRequestOfAForgottenRunIsNotAcceptedAgain() {
        for (long run = 0; run < 500; run++) {
            assertThat(first(2, (run << 32) + 1)).isTrue();
        }
        for (long run = 0; run < 500; run++) {
            assertThat(first(2, (run << 32) + 1)).as("run %d", run).isFalse();
        }
    }

    @Test
    void aRunInUseStaysOpenWhenLateMessagesOfOthersArrive() {
        for (long run = 100; run < 150; run++) {
            assertThat(first(2, RUN + run)).isTrue();
            assertThat(first(2, (run << 32) + 1)).isTrue();
        }
    }

    @Test
    void atTheLimitOnlyRunsInUseAreAccepted() {
        int limit = (1 << 16) + 8;
        for (long run = 0; run < limit; run++) {
            assertThat(first(2, (run << 32) + 1)).isTrue();
        }
        assertThat(first(2, ((long) limit << 32) + 1)).isFalse();
        assertThat(first(2, ((limit - 1L) << 32) + 2)).isTrue();
        assertThat(first(3, ((long) limit << 32) + 1)).isTrue();
    }

    @Test
    void theLedgerSaysNothingAboutAForgottenRun() {
        ForwardedRequests ledger = new ForwardedRequests(0);
        ledger.begin(3);
        for (long run = 0; run < 9; run++) {
            assertThat(firstTime(ledger, request(2, 3, run << 32))).isTrue();
        }
        assertThat(neverAppended(ledger, request(2, 3, 0))).isFalse();
    }

    @Test
    void theLedgerSaysNeverTakenOnlyWhereItIsCertain() {
        ForwardedRequests ledger = new ForwardedRequests(5);
        // After a restart, the accepted requests of earlier terms are unknown.
        assertThat(neverAppended(ledger, request(2, 5, RUN + 1))).isFalse();
        assertThat(neverAppended(ledger, request(2, 6, RUN + 1))).isFalse();
        ledger.begin(7);
        assertThat(firstTime(ledger, request(2, 7, RUN + 2))).isTrue();
        assertThat(neverAppended(ledger, request(2, 6, RUN + 1))).isFalse();
        assertThat(neverAppended(ledger, request(2, 7, RUN + 2))).isFalse();
        assertThat(neverAppended(ledger, request(2, 7, RUN + 3))).isTrue();
        assertThat(neverAppended(ledger, request(2, 8, RUN + 2))).isFalse();
    }
}
