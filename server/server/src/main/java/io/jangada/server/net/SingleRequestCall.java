package io.jangada.server.net;

import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;

/** A call with one request. The request is parsed and the service starts when it is the call's turn. */
final class SingleRequestCall<Q, A> extends GrpcCall<Q, A> {
    /** The calls of a connection that are executed at the same time: enough to keep the server busy. */
    private static final int WINDOW = 1_000;

    /** The window while the server is busy, so that many connections cannot fill the queues of all. */
    private static final int BUSY_WINDOW = 8;

    /** A canceled call counts for this time, in which the server probably completes its work. */
    private static final long CANCELED_MILLIS = 100;

    private final Runnable execute = this::execute;
    private boolean complete;
    private boolean inWindow;

    SingleRequestCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules limits) {
        super(exchange, definition, limits);
    }

    @Override
    public void received(ByteBuf part) {
        if (!isClosed()) {
            pass(() -> read(part));
        }
    }

    private void read(ByteBuf part) {
        reader().add(part);
        if (reader().hasNext() && reader().unreadBytes() > reader().nextBytes()) {
            throw Status.INTERNAL
                    .withDescription("etcdserver: the request is longer than the length in its prefix")
                    .asRuntimeException();
        }
        if (exchange().isReceived()) {
            // Most requests are parsed now, without a copy.
            complete();
        }
        reader().keep();
    }

    @Override
    public void complete() {
        if (isClosed() || complete) {
            return;
        }
        complete = true;
        if (!reader().hasNext()) {
            end(TRUNCATED);
        } else if (CallRules.isLasting(getMethodDescriptor())) {
            execute();
        } else {
            inWindow = true;
            exchange().calls().add(execute, window());
        }
    }

    private int window() {
        return limits().busy().getAsBoolean() ? BUSY_WINDOW : WINDOW;
    }

    /** Executes a call whose turn has come, as soon as there is memory for it. */
    private void execute() {
        pass(() -> {
            Q message = isClosed() ? null : nextRequest(execute);
            if (message != null) {
                reader().close();
                Listener<Q> service = start();
                service.onMessage(message);
                service.onHalfClose();
            }
        });
    }

    /** There is only one message, and it is passed on as soon as it is complete. */
    @Override
    public void request(int count) {}

    @Override
    void release() {
        super.release();
        if (inWindow && isCancelled() && !exchange().calls().isWaiting(execute)) {
            eventLoop().schedule(this::leaveWindow, CANCELED_MILLIS, TimeUnit.MILLISECONDS);
        } else if (inWindow) {
            leaveWindow();
        }
        inWindow = false;
    }

    private void leaveWindow() {
        exchange().calls().remove(execute, window());
    }
}
