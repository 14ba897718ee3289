package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A command or query of the user, with all its attempts. After its creation, it belongs to the thread of the client.
 */
abstract class Call {
    final byte[] bytes;
    final Duration timeout;
    final long startNanos = System.nanoTime();

    private final @Nullable GroupId group;

    /** True if {@link ClientSession} has received the command, so that it may take effect. */
    boolean submitted;

    /** The share of this call in the memory of its client. */
    long reservedBytes;

    /** The number of checks at which this call was open after its deadline. */
    int lateChecks;

    private boolean ended;

    Call(@Nullable GroupId group, byte[] bytes, Duration timeout) {
        this.group = group;
        this.bytes = bytes;
        this.timeout = timeout;
    }

    /** Makes the first attempt. */
    abstract void start();

    /** Called once, with the result or with a failure. */
    abstract void onEnd(byte @Nullable [] result, @Nullable Throwable failure);

    /** Fails the future of the user, because the thread of the client has failed. Thread-safe and idempotent. */
    abstract void abandon(Throwable cause);

    boolean hasEnded() {
        return ended;
    }

    long remainingNanos() {
        return startNanos + timeout.toNanos() - System.nanoTime();
    }

    /** Ends this call with the reply to an executed request. */
    void executed(FrameBody reply) {
        if (reply instanceof FrameBody.Result value) {
            end(value.payload().bytes(), null);
        } else if (reply instanceof FrameBody.Failure failure && failure.kind() == FailureKind.NULL_RESULT) {
            end(null, null);
        } else {
            String reason = reply instanceof FrameBody.Failure failure ? failure.reason() : "Unexpected reply " + reply;
            fail(new NoResultException(group, reason, null));
        }
    }

    void fail(Throwable why) {
        end(null, why);
    }

    private void end(byte @Nullable [] result, @Nullable Throwable failure) {
        if (!ended) {
            ended = true;
            onEnd(result, failure);
        }
    }
}
