package io.jangada.testkit.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests when a server sends pre-vote requests. Times are in milliseconds of the lab's clock. */
class PreVoteThrottleTest {
    private static final PreVoteRequest REQUEST = new PreVoteRequest(NodeId.of(1), NodeId.of(2), 5, 10, 4);

    private final VirtualTime time = new VirtualTime(1);
    private final List<Long> asked = new ArrayList<>();

    private List<Long> play(Consumer<PreVoteThrottle> steps) {
        time.run(() -> {
            steps.accept(new PreVoteThrottle(time, request -> asked.add(time.elapsedNanos() / 1_000_000)));
            time.sleep(1_000);
        });
        return asked;
    }

    @Test
    void withoutAGrantedPreVoteRequestsAreSentAtOnce() {
        assertThat(play(throttle -> {
                    throttle.ask(REQUEST);
                    time.sleep(10);
                    throttle.leaderHeard();
                    throttle.ask(REQUEST);
                }))
                .containsExactly(0L, 10L);
    }

    @Test
    void afterAGrantedPreVoteRequestsWait() {
        assertThat(play(throttle -> {
                    time.sleep(100);
                    throttle.preVoteGranted();
                    time.sleep(20);
                    throttle.ask(REQUEST);
                    time.sleep(70);
                    throttle.ask(REQUEST);
                }))
                .containsExactly(190L, 190L);
    }

    @Test
    void aWaitingRequestIsDroppedIfThereIsALeader() {
        assertThat(play(throttle -> {
                    throttle.leaderHeard();
                    time.sleep(100);
                    throttle.preVoteGranted();
                    time.sleep(20);
                    throttle.ask(REQUEST);
                    time.sleep(40);
                    throttle.leaderHeard();
                }))
                .isEmpty();
    }

    @Test
    void aLeaderBeforeTheGrantedPreVoteDoesNotCount() {
        assertThat(play(throttle -> {
                    throttle.leaderHeard();
                    time.sleep(100);
                    throttle.preVoteGranted();
                    throttle.ask(REQUEST);
                }))
                .containsExactly(190L);
    }

    /** Sends a request to two servers, one of which rejects it. */
    private static void askAndBeRejected(PreVoteThrottle throttle, PreVoteRequest request) {
        throttle.ask(request);
        throttle.ask(request);
        throttle.preVoteRejected();
    }

    @Test
    void aRequestThatWasRejectedTwiceIsSentLessOften() {
        assertThat(play(throttle -> {
                    for (int round = 0; round < 6; round++) {
                        askAndBeRejected(throttle, REQUEST);
                        time.sleep(100);
                    }
                }))
                .containsExactly(0L, 0L, 100L, 100L, 400L, 400L);
    }

    @Test
    void aRequestWithoutRejectionsIsRepeated() {
        assertThat(play(throttle -> {
                    for (int round = 0; round < 4; round++) {
                        throttle.ask(REQUEST);
                        time.sleep(100);
                    }
                }))
                .containsExactly(0L, 100L, 200L, 300L);
    }

    @Test
    void aChangedRequestAndOneAfterAReturnAreSentAtOnce() {
        PreVoteRequest other = new PreVoteRequest(NodeId.of(1), NodeId.of(2), 5, 11, 4);
        assertThat(play(throttle -> {
                    for (int round = 0; round < 3; round++) {
                        askAndBeRejected(throttle, REQUEST);
                        time.sleep(100);
                    }
                    askAndBeRejected(throttle, other);
                    time.sleep(50);
                    askAndBeRejected(throttle, other);
                    time.sleep(50);
                    throttle.ask(other);
                    throttle.peerReturned();
                    throttle.ask(other);
                }))
                .containsExactly(0L, 0L, 100L, 100L, 300L, 300L, 350L, 350L, 400L);
    }
}
