package io.jangada.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoticeDelayTest {
    private static final NodeId LEADER = NodeId.of(1);
    private static final NodeId FOLLOWER = NodeId.of(2);
    private static final Message NOTICE = new CommitNotice(LEADER, FOLLOWER, 1, 1);
    private static final Message APPEND = new AppendRequest(LEADER, FOLLOWER, 1, 1, 1, List.of(), 1);

    private final NoticeDelay delay = new NoticeDelay(0);

    @Test
    void aNoticeWaitsOnlyWhileAppendsFollowQuickly() {
        assertThat(delay.mayWait(NOTICE, 0)).isFalse();
        assertThat(delay.mayWait(APPEND, 1)).isFalse();
        assertThat(delay.mayWait(NOTICE, 2)).isTrue();
        assertThat(delay.mayWait(APPEND, 2 + NoticeDelay.MAX_NANOS)).isFalse();
        assertThat(delay.mayWait(NOTICE, 3 + NoticeDelay.MAX_NANOS)).isFalse();
    }

    @Test
    void aFollowerWithRequestsGetsItsNoticesAtOnce() {
        delay.mayWait(NOTICE, 0);
        delay.mayWait(APPEND, 0);
        assertThat(delay.mayWait(new ReadIndexResponse(LEADER, FOLLOWER, 1, 7, true, 1), 0))
                .isFalse();
        assertThat(delay.mayWait(NOTICE, 1)).isFalse();
        assertThat(delay.mayWait(NOTICE, NoticeDelay.AFTER_REQUEST_NANOS)).isTrue();
    }
}
