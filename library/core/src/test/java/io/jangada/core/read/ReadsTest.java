package io.jangada.core.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.read.ReadQueue.Confirmed;
import io.jangada.core.read.ReadQueue.Waiting;
import io.jangada.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReadsTest {
    private static final NodeId A = NodeId.of(1);
    private static final NodeId B = NodeId.of(2);
    private static final NodeId C = NodeId.of(3);
    private static final Membership THREE = Membership.ofVoters(A, B, C);
    private static final long INTERVAL = 1_600;

    private static Waiting read(long id) {
        return new Waiting(A, id);
    }

    @Test
    void oneRoundServesOnlyTheReadsThatWaitedAtItsStart() {
        ReadQueue queue = new ReadQueue(10);
        assertThat(queue.wantsRound()).isFalse();
        assertThat(queue.add(read(1))).isTrue();
        assertThat(queue.add(read(2))).isTrue();
        assertThat(queue.wantsRound()).isTrue();
        queue.roundBegins(4, 100);
        assertThat(queue.wantsRound()).isFalse();
        assertThat(queue.add(read(3))).isTrue();
        // Only one round for reads runs at a time, so the third read waits.
        assertThat(queue.wantsRound()).isFalse();
        assertThat(queue.confirmed(3)).isEmpty();
        assertThat(queue.confirmed(4)).containsExactly(new Confirmed(read(1), 100), new Confirmed(read(2), 100));
        assertThat(queue.wantsRound()).isTrue();
        queue.roundBegins(5, 120);
        assertThat(queue.confirmed(9)).containsExactly(new Confirmed(read(3), 120));
    }

    @Test
    void aLaterRoundConfirmsTheEarlierOnesWithTheirOwnIndex() {
        ReadQueue queue = new ReadQueue(10);
        assertThat(queue.add(read(1))).isTrue();
        queue.roundBegins(1, 10);
        assertThat(queue.add(read(2))).isTrue();
        queue.roundBegins(2, 20);
        assertThat(queue.confirmed(2)).containsExactly(new Confirmed(read(1), 10), new Confirmed(read(2), 20));
    }

    @Test
    void theNumberOfWaitingReadsIsLimited() {
        ReadQueue queue = new ReadQueue(2);
        assertThat(queue.add(read(1))).isTrue();
        assertThat(queue.add(read(2))).isTrue();
        assertThat(queue.add(read(3))).isFalse();
        queue.roundBegins(1, 1);
        assertThat(queue.confirmed(1)).hasSize(2);
        assertThat(queue.add(read(3))).isTrue();
        assertThat(queue.add(read(4))).isTrue();
        queue.roundBegins(2, 1);
        assertThat(queue.abandon()).containsExactly(read(3), read(4));
        assertThat(queue.add(read(5))).isTrue();
        assertThat(queue.add(read(6))).isTrue();
    }

    @Test
    void aRoundIsConfirmedByAMajorityThatIncludesTheLeader() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 0);
        assertThat(rounds.begin(10)).isEqualTo(1);
        assertThat(rounds.confirmedRound()).isZero();
        rounds.answered(B, 1);
        assertThat(rounds.confirmedRound()).isEqualTo(1);
        assertThat(rounds.begin(20)).isEqualTo(2);
        rounds.answered(C, 2);
        assertThat(rounds.confirmedRound()).isEqualTo(2);
    }

    @Test
    void unknownRoundsAndNonMembersAreIgnored() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 0);
        rounds.begin(10);
        rounds.answered(B, 2);
        rounds.answered(B, 0);
        rounds.answered(B, -4);
        rounds.answered(NodeId.of(9), 1);
        assertThat(rounds.confirmedRound()).isZero();
    }

    @Test
    void leadershipIsConfirmedAsOfTheStartOfTheNewestConfirmedRound() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 1_000);
        assertThat(rounds.unconfirmedForNanos(1_000)).isZero();
        rounds.begin(1_100);
        rounds.begin(1_200);
        rounds.answered(B, 1);
        // The time counts from the request, not from the response.
        assertThat(rounds.unconfirmedForNanos(5_000)).isEqualTo(3_900);
        rounds.answered(B, 2);
        rounds.answered(B, 1);
        assertThat(rounds.unconfirmedForNanos(5_000)).isEqualTo(3_800);
    }

    @Test
    void beforeTheFirstRoundAnyAnswerCountsButConfirmsNoRound() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 1_000);
        assertThat(rounds.hasAnswered(A)).isTrue();
        assertThat(rounds.hasAnswered(B)).isFalse();
        rounds.responded(B);
        assertThat(rounds.hasAnswered(B)).isTrue();
        assertThat(rounds.unheardForNanos(B, 1_700)).isEqualTo(700);
        assertThat(rounds.unconfirmedForNanos(1_700)).isEqualTo(700);
        rounds.begin(1_800);
        assertThat(rounds.confirmedRound()).isZero();
        rounds.answered(B, 1);
        rounds.responded(B);
        rounds.responded(C);
        assertThat(rounds.unheardForNanos(B, 2_000)).isEqualTo(200);
        assertThat(rounds.hasAnswered(C)).isFalse();
    }

    @Test
    void anAnswerToAnEntryConfirmsTheLeaderButNoRound() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 1_000);
        rounds.entryCreated(7, 1_000);
        rounds.begin(2_000);
        rounds.entryCreated(8, 3_000);
        rounds.entryAcknowledged(B, 6);
        assertThat(rounds.hasAnswered(B)).isFalse();
        rounds.entryAcknowledged(B, 7);
        assertThat(rounds.unheardForNanos(B, 4_000)).isEqualTo(3_000);
        rounds.entryAcknowledged(B, 9);
        assertThat(rounds.unheardForNanos(B, 4_000)).isEqualTo(1_000);
        assertThat(rounds.unconfirmedForNanos(4_000)).isEqualTo(1_000);
        assertThat(rounds.confirmedRound()).isZero();
        // A late response about an older entry has no effect.
        rounds.entryAcknowledged(B, 7);
        rounds.answered(B, 1);
        assertThat(rounds.unheardForNanos(B, 4_000)).isEqualTo(1_000);
        assertThat(rounds.confirmedRound()).isEqualTo(1);
    }

    @Test
    void aRoundIsDueAnIntervalAfterTheOldestLatestAnswer() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 0);
        rounds.entryCreated(1, 0);
        rounds.entryCreated(2, 500);
        rounds.entryCreated(3, 900);
        rounds.entryAcknowledged(B, 3);
        assertThat(rounds.restNanos(INTERVAL)).as("C has not answered").isZero();
        rounds.entryAcknowledged(C, 2);
        assertThat(rounds.restNanos(INTERVAL)).isEqualTo(500);
        assertThat(rounds.restNanos(INTERVAL + 500)).isZero();
    }

    @Test
    void anAnswerToAForgottenRoundConfirmsNoTime() {
        HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 0);
        for (int i = 1; i <= 1_025; i++) {
            rounds.begin(i);
        }
        rounds.answered(B, 1);
        assertThat(rounds.confirmedRound()).isEqualTo(1);
        assertThat(rounds.unconfirmedForNanos(2_000)).isEqualTo(2_000);
        rounds.answered(B, 2);
        assertThat(rounds.unconfirmedForNanos(2_000)).isEqualTo(1_998);
    }

    /**
     * Keeps a list of all responses. For a confirmed read, a majority must have answered a round that started after the
     * read.
     */
    @Test
    void noReadIsConfirmedWithoutAMajorityAfterItsArrival() {
        for (long seed = 0; seed < Seeds.count(2_000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            ReadQueue queue = new ReadQueue(8);
            HeartbeatRounds rounds = new HeartbeatRounds(() -> THREE, A, INTERVAL, 0);
            Map<NodeId, Long> highest = new HashMap<>();
            Map<Long, Long> arrivedBefore = new HashMap<>();
            List<Confirmed> all = new ArrayList<>();
            long commit = 0;
            long current = 0;
            for (long step = 1; step < 60; step++) {
                switch (random.nextInt(3)) {
                    case 0 -> {
                        if (queue.add(read(step))) {
                            arrivedBefore.put(step, current);
                        }
                    }
                    case 1 -> {
                        commit += random.nextInt(3);
                        current = rounds.begin(step);
                        queue.roundBegins(current, commit);
                    }
                    default -> {
                        NodeId node = random.nextBoolean() ? B : C;
                        long round = random.nextLong(current + 2);
                        rounds.answered(node, round);
                        if (round <= current) {
                            highest.merge(node, round, Math::max);
                        }
                    }
                }
                long confirmedRound = highest.values().stream()
                        .mapToLong(round -> round)
                        .max()
                        .orElse(0);
                for (Confirmed confirmed : queue.confirmed(rounds.confirmedRound())) {
                    all.add(confirmed);
                    assertThat(confirmedRound)
                            .as("seed %s", seed)
                            .isGreaterThan(
                                    arrivedBefore.getOrDefault(confirmed.read().requestId(), Long.MAX_VALUE));
                }
            }
            assertThat(all).doesNotHaveDuplicates();
        }
    }
}
