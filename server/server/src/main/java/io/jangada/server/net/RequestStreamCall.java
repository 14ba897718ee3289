package io.jangada.server.net;

import io.grpc.ServerMethodDefinition;
import io.netty.buffer.ByteBuf;

/**
 * A call with any number of requests. While the service wants none, the client can only send as much as fits into the
 * window of the stream.
 */
final class RequestStreamCall<Q, A> extends GrpcCall<Q, A> {
    /** The number of requests that the service wants now. */
    private int wanted;
    /** The received bytes for which the client may not send others yet. */
    private int unconsumed;

    private boolean passing;
    private boolean halfClosed;

    RequestStreamCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules limits) {
        super(exchange, definition, limits);
    }

    @Override
    public void received(ByteBuf part) {
        if (!isClosed()) {
            unconsumed += part.readableBytes();
            reader().add(part);
            passKept();
        }
    }

    @Override
    public void complete() {
        passKept();
    }

    @Override
    public void request(int count) {
        wanted += count;
        if (!passing) {
            passKept();
        }
    }

    private void passKept() {
        if (!isClosed()) {
            pass(this::passMessages);
        }
    }

    /** Passes the complete messages to the service, as many as it wants and as there is time and memory for. */
    private void passMessages() {
        MessageReader<Q> reader = reader();
        passing = true;
        try {
            while (reader.hasNext() && wanted > 0) {
                Q message = nextRequest(this::passKept);
                if (message == null) {
                    break;
                }
                wanted--;
                service().onMessage(message);
                reader.handled();
            }
        } finally {
            passing = false;
        }
        reader.keep();
        boolean incomplete = reader.unreadBytes() > 0 && !reader.hasNext();
        // If the service wants no requests, it waits until the client reads.
        charge().setReceiving(reader.unreadBytes() > 0 && !reader.isWaiting());
        int held = reader.hasNext() ? Math.min(unconsumed, reader.unreadBytes()) : 0;
        exchange().consumed(unconsumed - held);
        unconsumed = held;
        if (exchange().isReceived() && incomplete) {
            end(TRUNCATED);
        } else if (exchange().isReceived() && reader.unreadBytes() == 0 && !halfClosed && !isClosed()) {
            halfClosed = true;
            service().onHalfClose();
        }
    }
}
