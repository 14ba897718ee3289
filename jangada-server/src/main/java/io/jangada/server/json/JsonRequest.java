package io.jangada.server.json;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.error.ServerError;
import io.jangada.server.memory.MemoryReservation;
import io.jangada.server.web.Exchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the JSON of a call and then starts the call.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class JsonRequest<Q, A> implements Exchange.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(JsonRequest.class);

    private final ServerMethodDefinition<Q, A> definition;
    private final MemoryReservation reservation;
    private final int maxBodyBytes;
    private final ByteBuf body = Unpooled.buffer();
    private boolean tooLarge;
    private final JsonCall<Q, A> call;

    /** @param reservation the memory of the request, which is freed when the call ends */
    JsonRequest(
            Exchange exchange,
            ServerMethodDefinition<Q, A> definition,
            MemoryReservation reservation,
            int maxBodyBytes) {
        this.definition = definition;
        this.reservation = reservation;
        this.maxBodyBytes = maxBodyBytes;
        this.call = new JsonCall<>(definition.getMethodDescriptor(), exchange, reservation::close);
    }

    /** Discards the rest of a request that is too large. Many clients read no response before they have sent it. */
    @Override
    public int received(ByteBuf part) {
        int size = part.readableBytes();
        tooLarge |= body.readableBytes() + size > maxBodyBytes;
        if (tooLarge) {
            body.clear().capacity(0);
        } else {
            body.writeBytes(part);
        }
        return size;
    }

    @Override
    public void complete() {
        if (tooLarge) {
            call.end(ServerError.REQUEST_TOO_LARGE.status());
            return;
        }
        MethodDescriptor<Q, A> method = definition.getMethodDescriptor();
        call.run(() -> {
            try {
                List<Q> messages = JsonRequests.read(method, body);
                call.begin(definition.getServerCallHandler().startCall(call, new Metadata()), messages);
            } catch (StatusRuntimeException e) {
                call.end(e.getStatus());
            } catch (Throwable e) {
                LOG.error("{} failed with an unexpected error", method.getFullMethodName(), e);
                call.end(Status.INTERNAL.withDescription("etcdserver: internal error: " + e));
            }
        });
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            // A stream can last for days, and its requests are small.
            reservation.close();
        }
        body.capacity(0);
    }

    @Override
    public void writable() {
        call.writable();
    }

    @Override
    public void canceled() {
        call.canceled();
    }

    @Override
    public void late() {
        call.end(ServerError.TIMED_OUT.status());
    }

    @Override
    public void stopped() {
        call.end(ServerError.STOPPED.status());
    }
}
