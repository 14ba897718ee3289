package io.jangada.server.rpc;

import io.netty.buffer.ByteBuf;

/**
 * The requests of a call that has any number of them. A request is parsed only when the service can respond to it at
 * once, so a service holds none. Until then, the request is charged as received bytes, and the client can only send as
 * much as fits into the window of the stream.
 */
final class StreamedRequests<Q> extends MessageReader<Q> {
    /** The number of requests that the service wants now. */
    private int wanted;
    /** The received bytes for which the client may not send others yet. */
    private int unconsumed;

    private boolean suspended;
    private boolean passing;
    private boolean halfClosed;

    StreamedRequests(ServiceCall<Q, ?> call) {
        super(call);
    }

    @Override
    void read(ByteBuf part) {
        unconsumed += part.readableBytes();
        super.read(part);
    }

    @Override
    void request(int count) {
        wanted += count;
        resume();
    }

    @Override
    void setSuspended(boolean value) {
        if (suspended != value) {
            suspended = value;
            resume();
        }
    }

    @Override
    void resume() {
        if (!passing && !call.isClosed()) {
            call.pass(this::advance);
        }
    }

    /** Passes the complete messages to the service, as many as it wants and as there is time and memory for. */
    @Override
    void advance() {
        passing = true;
        try {
            while (hasNext() && wanted > 0 && !suspended && call.isReady()) {
                Q message = next(this::resume);
                if (message == null) {
                    break;
                }
                wanted--;
                call.service().onMessage(message);
                releaseWork();
            }
        } finally {
            passing = false;
        }
        if (!isWaiting()) {
            // The stream can have stopped while its next request waited for memory.
            releaseWork();
        }
        keep();
        // A client that has sent a whole request delays it only if it cannot receive, even with nothing unsent.
        call.charge().setReceiving(unreadBytes() > 0 && !isWaiting() && !(hasNext() && call.isWritable()));
        int held = hasNext() ? Math.min(unconsumed, unreadBytes()) : 0;
        call.consumed(unconsumed - held);
        unconsumed = held;
        if (call.isReceived() && unreadBytes() > 0 && !hasNext()) {
            call.end(TRUNCATED);
        } else if (call.isReceived() && unreadBytes() == 0 && !halfClosed && !call.isClosed()) {
            halfClosed = true;
            call.service().onHalfClose();
        }
    }
}
