package io.jangada.server.net;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the JSON of a call and then starts the call.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class JsonRequest<Q, A> implements Exchange.Listener {
    /** The memory for the conversion of a body, as a multiple of its size ({@link JsonRequests}). */
    private static final int CONVERSION_GROWTH = 8;

    /** A stream gets all its requests at once, and each causes work and a response. */
    private static final int MESSAGE_BYTES = 1_000;

    private final ServerMethodDefinition<Q, A> definition;
    private final MethodDescriptor<Q, A> method;
    private final CallRules limits;
    private final Exchange exchange;
    private final Charge charge;
    private final JsonCall<Q, A> call;
    private final ByteBuf body = Unpooled.buffer(0);
    /** The reason why the rest of the body is discarded. Many clients read no response before they have sent it. */
    private @Nullable Status rejection;

    private boolean started;

    JsonRequest(Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules limits) {
        this.definition = definition;
        this.method = definition.getMethodDescriptor();
        this.limits = limits;
        this.exchange = exchange;
        this.charge = exchange.charge();
        this.call = new JsonCall<>(method, exchange, limits.counts());
    }

    @Override
    public void received(ByteBuf part) {
        charge.moved(part.readableBytes());
        if (rejection == null) {
            step(() -> append(part));
        }
    }

    private void append(ByteBuf part) {
        int before = body.readableBytes();
        int after = before + part.readableBytes();
        // The JSON form of a message is larger than the message.
        if (after > 2 * limits.maxMessageBytes()) {
            charge.refused(Limit.REQUEST_BYTES);
            throw ServerError.REQUEST_TOO_LARGE.status().asRuntimeException();
        }
        if (before <= CallRules.ANONYMOUS_BYTES && after > CallRules.ANONYMOUS_BYTES) {
            limits.credentials().accept(method.getFullMethodName());
        }
        int capacity = body.capacity();
        charge.add(Use.REQUESTS, body.writeBytes(part).capacity() - capacity);
    }

    private void discardBody() {
        charge.add(Use.REQUESTS, -body.capacity());
        body.clear().capacity(0);
    }

    private void step(Runnable step) {
        try {
            call.run(step);
        } catch (Throwable e) {
            discardBody();
            rejection = e instanceof StatusRuntimeException known
                    ? known.getStatus()
                    : limits.errors().statusOf(method.getFullMethodName(), e);
        }
    }

    @Override
    public void complete() {
        exchange.turns().add(() -> withMemory((long) CONVERSION_GROWTH * body.readableBytes()));
    }

    private void withMemory(long bytes) {
        charge.withWork(bytes, () -> {
            if (rejection == null && !call.isClosed()) {
                step(() -> start(bytes));
            }
            if (rejection != null) {
                call.end(rejection);
            }
        });
    }

    /** Starts the call, or begins again with more memory if the parsed requests need that. */
    private void start(long workBytes) {
        List<ByteBuf> messages = JsonRequests.messages(method, body.duplicate());
        long needed = messages.stream()
                .mapToLong(message -> MESSAGE_BYTES + MessageCost.of(method, message, charge))
                .sum();
        if (needed > workBytes && !charge.tryAdd(Use.WORK, needed - workBytes)) {
            charge.add(Use.WORK, -workBytes);
            withMemory(needed);
            return;
        }
        charge.add(Use.WORK, Math.min(0, needed - workBytes));
        discardBody();
        CallRules.admit(method, charge);
        List<Q> requests = JsonRequests.parse(method, messages);
        started = true;
        call.begin(definition.getServerCallHandler().startCall(call, new Metadata()), requests);
    }

    /** A request that has been passed on may have taken effect, so its client must not get a rejection. */
    @Override
    public void revoked(ServerError error) {
        if (!started) {
            call.end(error.status());
        }
    }

    @Override
    public boolean isLasting() {
        return CallRules.isLasting(method);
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
    public void stopped() {
        call.end(ServerError.STOPPED.status());
    }
}
