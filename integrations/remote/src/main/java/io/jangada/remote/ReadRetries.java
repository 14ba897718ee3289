package io.jangada.remote;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.Payload;

/**
 * Repeats a query until it has a result or its deadline has passed. One attempt can last until that deadline, so a slow
 * query runs once. Runs on the thread of the client.
 */
final class ReadRetries {
    private final ClientContext client;
    private final Router router;
    private final ReadLevel level;
    private final Call call;
    private int attempts;
    private FrameBody.Failure last =
            new FrameBody.Failure(FailureKind.UNAVAILABLE, "It was not sent. Raise the timeout");

    ReadRetries(ClientContext client, Router router, ReadLevel level, Call call) {
        this.client = client;
        this.router = router;
        this.level = level;
        this.call = call;
    }

    void attempt() {
        long nanos = call.remainingNanos();
        if (nanos <= 0) {
            String text = "The read has no result after " + call.timeout.toMillis() + " ms. " + last.reason();
            call.fail(
                    last.kind() == FailureKind.OVERLOADED
                            ? new OverloadedException(text)
                            : new ReadTimeoutException(text));
        } else if (!call.hasEnded()) {
            attempts++;
            router.request(new FrameBody.Query(level, new Payload(call.bytes)), nanos, this::replied);
        }
    }

    private void replied(FrameBody reply) {
        if (!(reply instanceof FrameBody.Failure failure) || failure.kind() == FailureKind.NO_RESULT) {
            call.executed(reply);
        } else if (failure.kind() == FailureKind.TOO_LARGE || failure.kind() == FailureKind.TIMED_OUT) {
            call.fail(failure.kind().toException(failure.reason()));
        } else {
            last = failure;
            client.after(Math.min(call.remainingNanos(), client.backoffNanos(attempts)), this::attempt);
        }
    }
}
