package io.jangada.testkit.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/**
 * Tests when a heartbeat to a server that does not answer is repeated. Times are in milliseconds of the lab's clock.
 */
class HeartbeatRetryTest {
    private static final HeartbeatRequest HEARTBEAT = new HeartbeatRequest(NodeId.of(1), NodeId.of(2), 5, 3, 9);

    private final VirtualTime time = new VirtualTime(1);
    private final List<Long> calls = new ArrayList<>();

    private List<Long> play(BiConsumer<HeartbeatRetry, PeerAvailability> steps) {
        time.run(() -> {
            PeerAvailability peer = new PeerAvailability();
            peer.heard(time.elapsedNanos());
            HeartbeatRetry retry = new HeartbeatRetry(time, peer, heartbeat -> {
                assertThat(heartbeat).isEqualTo(HEARTBEAT);
                calls.add(time.elapsedNanos() / 1_000_000);
            });
            steps.accept(retry, peer);
            time.sleep(1_000);
        });
        return calls;
    }

    private void call(PeerAvailability peer) {
        peer.mayCall(true, time.elapsedNanos());
    }

    /** Makes a heartbeat each 50 ms, as a leader does. */
    private void lead(HeartbeatRetry retry, int heartbeats) {
        for (int i = 0; i < heartbeats; i++) {
            retry.heartbeatMade(HEARTBEAT);
            time.sleep(50);
        }
    }

    @Test
    void aLeaderRepeatsTheHeartbeatAFewTimes() {
        assertThat(play((retry, peer) -> {
                    call(peer);
                    lead(retry, 10);
                }))
                .containsExactly(50L, 75L, 100L, 125L, 150L, 175L);
    }

    @Test
    void anAnswerEndsTheRepetitionUntilTheNextSilence() {
        assertThat(play((retry, peer) -> {
                    call(peer);
                    lead(retry, 1);
                    retry.heartbeatMade(HEARTBEAT);
                    time.sleep(10);
                    peer.heard(time.elapsedNanos());
                    lead(retry, 10);
                    call(peer);
                    peer.heard(time.elapsedNanos());
                    lead(retry, 10);
                    call(peer);
                    lead(retry, 2);
                    peer.heard(time.elapsedNanos());
                }))
                .containsExactly(50L, 1_110L, 1_135L);
    }

    @Test
    void aFollowerRepeatsNothing() {
        assertThat(play((retry, peer) -> {
                    retry.heartbeatMade(HEARTBEAT);
                    call(peer);
                    time.sleep(500);
                }))
                .isEmpty();
    }

    @Test
    void aFormerLeaderStopsRepeating() {
        assertThat(play((retry, peer) -> {
                    call(peer);
                    lead(retry, 2);
                    time.sleep(500);
                }))
                .containsExactly(50L, 75L, 100L, 125L, 150L);
    }
}
