package io.jangada.server.net;

import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** A call with one request. The request is parsed and the service starts when it is the call's turn. */
final class SingleRequestCall<Q, A> extends GrpcCall<Q, A> {
    private boolean complete;
    private @Nullable CallWindow window;

    SingleRequestCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, GrpcLimits limits) {
        super(exchange, definition, limits);
    }

    @Override
    public int received(ByteBuf part) {
        int received = part.readableBytes();
        if (!isClosed()) {
            pass(() -> read(part));
        }
        return received;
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
        } else if (GrpcLimits.isLasting(getMethodDescriptor())) {
            execute();
        } else {
            window = CallWindow.of(channel(), limits().busy());
            window.add(this);
        }
    }

    /** Executes a call whose turn has come, as soon as there is memory for it. */
    void execute() {
        pass(() -> {
            Q message = isClosed() ? null : reader().next(this::execute);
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
    public void late() {
        charge().refused(Limit.REQUEST_TIME);
        end(ServerError.TIMED_OUT.status());
    }

    @Override
    void release() {
        super.release();
        CallWindow entered = window;
        window = null;
        if (entered != null) {
            entered.remove(this);
        }
    }
}
