package io.jangada.server.grpc;

import io.grpc.ServerMethodDefinition;
import io.jangada.server.web.Http2Exchange;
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

    RequestStreamCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, GrpcLimits limits) {
        super(exchange, definition, limits);
    }

    @Override
    public int received(ByteBuf part) {
        if (isClosed()) {
            return part.readableBytes();
        }
        unconsumed += part.readableBytes();
        reader().add(part);
        pass(this::passMessages);
        return consumed();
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
            int consumed = consumed();
            if (consumed > 0) {
                exchange().consumed(consumed);
            }
        }
    }

    /** Passes the complete messages to the service, as many as it wants and as there is memory for. */
    private void passMessages() {
        MessageReader<Q> reader = reader();
        passing = true;
        try {
            while (reader.hasNext() && wanted > 0) {
                Q message = reader.next(this::passKept);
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
        charge().setReceiving(incomplete);
        if (exchange().isReceived() && incomplete) {
            end(TRUNCATED);
        } else if (exchange().isReceived() && reader.unreadBytes() == 0 && !halfClosed && !isClosed()) {
            halfClosed = true;
            service().onHalfClose();
        }
    }

    /** Returns for how many bytes the client may send others: for all, unless the service wants no requests. */
    private int consumed() {
        int held = wanted > 0 ? 0 : Math.min(unconsumed, reader().unreadBytes());
        int consumed = unconsumed - held;
        unconsumed = held;
        return consumed;
    }
}
