package io.jangada.server.rpc;

import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/** The only request of a call. The request is parsed and the service starts when it is the call's turn. */
final class SingleRequest<Q> extends MessageReader<Q> {
    /** The calls of a connection that are executed at the same time: enough to keep the server busy. */
    private static final int WINDOW = 1_000;

    /** The window while the server is busy, so that many connections cannot fill the queues of all. */
    private static final int BUSY_WINDOW = 8;

    /** A canceled call counts for this time, in which the server probably completes its work. */
    private static final long CANCELED_MILLIS = 100;

    private final Runnable execute = this::execute;
    private boolean inWindow;

    SingleRequest(ServiceCall<Q, ?> call) {
        super(call);
    }

    @Override
    void advance() {
        boolean complete = hasNext();
        if (complete && unreadBytes() > nextBytes()) {
            throw Status.INTERNAL
                    .withDescription("etcdserver: the request is longer than the length in its prefix")
                    .asRuntimeException();
        }
        if (!call.isReceived()) {
            return;
        }
        if (!complete) {
            call.end(TRUNCATED);
        } else if (call.isLasting()) {
            execute();
        } else {
            inWindow = true;
            call.exchange().calls().add(execute, window());
        }
    }

    private int window() {
        return call.rules().busy().getAsBoolean() ? BUSY_WINDOW : WINDOW;
    }

    /** Executes a call whose turn has come, as soon as there is memory for it. */
    private void execute() {
        call.pass(() -> {
            Q message = call.isClosed() ? null : next(execute);
            if (message != null) {
                super.close();
                call.start();
                call.service().onMessage(message);
                call.service().onHalfClose();
            }
        });
    }

    @Override
    void close() {
        super.close();
        if (inWindow && call.isCancelled() && !call.exchange().calls().isWaiting(execute)) {
            call.eventLoop().schedule(this::leaveWindow, CANCELED_MILLIS, TimeUnit.MILLISECONDS);
        } else if (inWindow) {
            leaveWindow();
        }
        inWindow = false;
    }

    private void leaveWindow() {
        call.exchange().calls().remove(execute, window());
    }
}
