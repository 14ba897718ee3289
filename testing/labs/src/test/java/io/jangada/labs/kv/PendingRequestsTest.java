package io.jangada.labs.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private static final KvReply RETRY = new KvReply.WrongLeader();
    private static final KvReply MINE = new KvReply.Done("mine");
    private static final KvReply OTHERS = new KvReply.Done("another's");

    private final PendingRequests pending = new PendingRequests(0);
    private final List<KvReply> answers = new ArrayList<>();

    private void add(long index, long term, long tag) {
        pending.requestStarted();
        pending.add(new PendingRequests.Client(index, term, tag, answers::add));
    }

    @Test
    void aRequestIsAnsweredByItsOwnCommandOnly() {
        add(1, 1, 11);
        add(2, 1, 12);
        pending.applied(1, 11, MINE);
        pending.applied(2, 99, OTHERS);
        assertThat(answers).containsExactly(MINE, RETRY);
    }

    @Test
    void aCommandThatWasAppliedBeforeItsIndexWasKnownIsAnswered() {
        pending.requestStarted();
        pending.applied(1, 11, MINE);
        pending.add(new PendingRequests.Client(1, 1, 11, answers::add));
        assertThat(answers).containsExactly(MINE);

        add(1, 1, 11);
        assertThat(answers)
                .as("results are kept only while requests are being started")
                .containsExactly(MINE, RETRY);
    }

    @Test
    void requestsOfAFormerLeaderAreAnsweredWithRetry() {
        add(1, 1, 11);
        add(2, 2, 12);
        pending.leadership(2, true);
        assertThat(answers).containsExactly(RETRY);
        pending.leadership(2, false);
        assertThat(answers).containsExactly(RETRY, RETRY);
        pending.applied(1, 11, MINE);
        assertThat(answers).as("no request is answered twice").hasSize(2);
    }

    @Test
    void theResultOfACoveredCommandIsUnknown() {
        add(3, 1, 11);
        add(5, 1, 12);
        pending.covered(4);
        assertThat(answers).containsExactly(RETRY);
        pending.applied(5, 12, MINE);
        assertThat(answers).containsExactly(RETRY, MINE);
    }

    @Test
    void aSecondRequestForAnIndexReplacesTheFirst() {
        add(1, 1, 11);
        add(1, 2, 12);
        pending.applied(1, 12, MINE);
        assertThat(answers).containsExactly(RETRY, MINE);
    }
}
