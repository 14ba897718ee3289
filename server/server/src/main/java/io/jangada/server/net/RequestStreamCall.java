package io.jangada.server.net;

import io.grpc.ServerMethodDefinition;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;

/**
 * A call with any number of requests. While the service wants none, the client can only send as much as fits into the
 * window of the stream.
 */
final class RequestStreamCall<Q, A> extends GrpcCall<Q, A> {
    /** Other calls are served after this time, because a window of compressed requests can cause seconds of work. */
    private static final long TURN_NANOS = 2_000_000;

    /** The number of requests that the service wants now. */
    private int wanted;
    /** The received bytes for which the client may not send others yet. */
    private int unconsumed;

    private boolean passing;
    private boolean awaitsTurn;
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
            long startNanos = System.nanoTime();
            while (reader.hasNext() && wanted > 0 && !awaitsTurn) {
                Q message = reader.next(this::passKept);
                if (message == null) {
                    break;
                }
                wanted--;
                service().onMessage(message);
                reader.handled();
                if (reader.unreadBytes() > 0 && System.nanoTime() - startNanos > TURN_NANOS) {
                    awaitTurn();
                }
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

    private void awaitTurn() {
        awaitsTurn = true;
        Runnable resume = () -> {
            awaitsTurn = false;
            passKept();
        };
        // Unlike an ordinary task, this one runs after the event loop has looked at its sockets.
        eventLoop().schedule(resume, 0, TimeUnit.NANOSECONDS);
    }

    /** Returns for how many bytes the client may send others: for all, unless requests have to wait. */
    private int consumed() {
        int held = wanted > 0 && !awaitsTurn ? 0 : Math.min(unconsumed, reader().unreadBytes());
        int consumed = unconsumed - held;
        unconsumed = held;
        return consumed;
    }
}
