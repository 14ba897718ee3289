package io.jangada.transport;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;

/**
 * Decides whether a commit notice waits for the next message of its connection, which saves a write and a wake-up of
 * the follower. A notice waits only if an append has followed the previous notice quickly, and if the follower has sent
 * no recent request, whose client could be waiting for the commit. Not thread-safe.
 */
final class NoticeDelay {
    static final long MAX_NANOS = 2_000_000;
    static final long AFTER_REQUEST_NANOS = 1_000_000_000;

    private long noticeNanos;
    private long responseNanos;
    private boolean afterNotice;
    private boolean appendsFollow;

    NoticeDelay(long nowNanos) {
        responseNanos = nowNanos - AFTER_REQUEST_NANOS;
    }

    /** Records the next message of the connection. Returns whether it may wait for up to {@link #MAX_NANOS}. */
    boolean mayWait(Message message, long nowNanos) {
        if (message instanceof CommitNotice) {
            noticeNanos = nowNanos;
            afterNotice = true;
            return appendsFollow && nowNanos - responseNanos >= AFTER_REQUEST_NANOS;
        }
        if (message instanceof AppendRequest) {
            if (afterNotice) {
                appendsFollow = nowNanos - noticeNanos < MAX_NANOS;
                afterNotice = false;
            }
        } else if (!(message instanceof HeartbeatRequest)) {
            responseNanos = nowNanos;
        }
        return false;
    }
}
