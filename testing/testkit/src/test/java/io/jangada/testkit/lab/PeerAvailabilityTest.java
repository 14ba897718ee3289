package io.jangada.testkit.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a server that does not answer is called. Times are in milliseconds. */
class PeerAvailabilityTest {
    private final PeerAvailability peer = new PeerAvailability();

    private boolean mayCall(long millis) {
        return peer.mayCall(true, millis * 1_000_000);
    }

    private boolean heard(long millis) {
        return peer.heard(millis * 1_000_000);
    }

    private List<Long> callsFrom(long first, long last) {
        List<Long> calls = new ArrayList<>();
        for (long millis = first; millis <= last; millis++) {
            if (mayCall(millis)) {
                calls.add(millis);
            }
        }
        return calls;
    }

    @Test
    void aServerThatHasNeverAnsweredIsCalledAtGrowingIntervals() {
        assertThat(callsFrom(0, 4_000)).containsExactly(0L, 50L, 150L, 350L, 750L, 1_550L, 2_550L, 3_550L);
    }

    @Test
    void anAnsweringServerIsCalledWithoutLimit() {
        assertThat(mayCall(0)).isTrue();
        assertThat(heard(1)).isFalse();
        assertThat(callsFrom(2, 30)).hasSize(29);
        assertThat(peer.isAnswering(30_000_000)).isTrue();
    }

    @Test
    void aSilentServerIsCalledAtGrowingIntervals() {
        heard(0);
        assertThat(callsFrom(1, 60)).hasSize(60);
        assertThat(peer.isAnswering(40_000_000)).isTrue();
        assertThat(peer.isAnswering(41_000_000)).isFalse();
        assertThat(callsFrom(61, 800)).containsExactly(70L, 90L, 130L, 210L, 370L, 560L, 750L);
    }

    @Test
    void afterALongSilenceASingleCallTestsTheServer() {
        heard(0);
        assertThat(mayCall(400)).isTrue();
        assertThat(mayCall(401)).isFalse();
        assertThat(heard(402)).isTrue();
        assertThat(mayCall(402)).isTrue();
        assertThat(mayCall(403)).isTrue();
    }

    @Test
    void theNextMessageReportsALossOnceIfItMatters() {
        assertThat(mayCall(0)).isTrue();
        assertThat(peer.mayCall(false, 1)).isFalse();
        assertThat(heard(2)).isFalse();
        assertThat(mayCall(400)).isTrue();
        assertThat(mayCall(401)).isFalse();
        assertThat(heard(402)).isTrue();
        assertThat(heard(403)).isFalse();
    }

    @Test
    void anOverdueCallCountsAsLost() {
        heard(0);
        assertThat(mayCall(10)).isTrue();
        assertThat(heard(69)).isFalse();
        assertThat(mayCall(80)).isTrue();
        assertThat(heard(140)).isTrue();
        assertThat(heard(141)).isFalse();
        assertThat(peer.mayCall(false, 150_000_000)).isTrue();
        assertThat(heard(250)).isFalse();
    }

    @Test
    void averagesTheDurationOfCalls() {
        assertThat(peer.callNanos()).isZero();
        peer.answeredAfter(100);
        peer.answeredAfter(200);
        assertThat(peer.callNanos()).isEqualTo(150);
    }

    @Test
    void aServerIsUnsteadyWhileItIsAwayAndForTwoSecondsAfterItsReturn() {
        heard(0);
        assertThat(mayCall(10)).isTrue();
        assertThat(peer.isUnsteady(109_000_000)).isFalse();
        assertThat(peer.isUnsteady(110_000_000)).isTrue();
        heard(120);
        assertThat(peer.isUnsteady(2_119_000_000)).isTrue();
        assertThat(peer.isUnsteady(2_120_000_000)).isFalse();
    }

    @Test
    void aServerWithoutCallsOrAnswersIsNotUnsteady() {
        assertThat(mayCall(0)).isTrue();
        assertThat(peer.isUnsteady(1_000_000_000)).isFalse();
        heard(1_000);
        assertThat(peer.isUnsteady(1_001_000_000)).isFalse();
        assertThat(peer.isUnsteady(5_000_000_000L)).isFalse();
    }

    @Test
    void anAnswerIsOverdueWhenItTakesLongerThanUsual() {
        heard(0);
        peer.answeredAfter(1_000_000);
        assertThat(peer.isOverdue(100_000_000)).as("nothing was asked").isFalse();
        mayCall(100);
        assertThat(peer.isOverdue(104_000_000)).isFalse();
        assertThat(peer.isOverdue(105_000_000)).isTrue();
        heard(106);
        assertThat(peer.isOverdue(107_000_000)).isFalse();
        peer.answeredAfter(20_000_000);
        mayCall(110);
        assertThat(peer.isOverdue(149_000_000)).isFalse();
        assertThat(peer.isOverdue(150_000_000)).isTrue();
    }
}
