package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command or query of the user, with all its attempts. */
final class Call {
    final byte[] bytes;
    final Duration timeout;
    final long startNanos = System.nanoTime();

    /** Completes on the thread of the client. */
    final CompletableFuture<byte[]> result = new CompletableFuture<>();

    private final @Nullable GroupId group;

    /** True if {@link ClientSession} has received the command, so that it may take effect. */
    boolean submitted;

    /** The share of this call in the memory of its client. */
    long reservedBytes;

    Call(@Nullable GroupId group, byte[] bytes, Duration timeout) {
        this.group = group;
        this.bytes = bytes;
        this.timeout = timeout;
    }

    long remainingNanos() {
        return startNanos + timeout.toNanos() - System.nanoTime();
    }

    /** Ends this call with the reply to an executed request. */
    void executed(FrameBody reply) {
        if (reply instanceof FrameBody.Result value) {
            result.complete(value.payload().bytes());
        } else if (reply instanceof FrameBody.Failure failure && failure.kind() == FailureKind.NULL_RESULT) {
            result.complete(null);
        } else {
            String reason = reply instanceof FrameBody.Failure failure ? failure.reason() : "Unexpected reply " + reply;
            fail(new NoResultException(group, reason, null));
        }
    }

    void fail(Throwable why) {
        result.completeExceptionally(why);
    }
}
