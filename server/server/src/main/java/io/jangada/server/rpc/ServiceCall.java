package io.jangada.server.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.measure.MethodCounts;
import io.jangada.server.net.Charge;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.Turns;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Connects an exchange to a method of a service, and counts the call. Subclasses convert from and to their protocol, so
 * gRPC and JSON have the same limits. Used on the event loop of the connection.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
abstract class ServiceCall<Q, A> extends ServerCall<Q, A> implements IncomingCall, Exchange.Listener {
    private final Exchange exchange;
    private final ServerMethodDefinition<Q, A> definition;
    private final CallRules rules;
    private final MessageReader<Q> reader;
    private final MethodCounts ofMethod;
    private final long arrivalNanos;
    private @Nullable Listener<Q> service;
    private int requestBytes;
    private boolean received;
    private boolean ended;
    private boolean cancelled;
    private boolean endCounted;
    private volatile boolean onlyReads;

    ServiceCall(Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules rules) {
        this.exchange = exchange;
        this.definition = definition;
        this.rules = rules;
        this.reader = hasOneRequest() ? new SingleRequest<>(this) : new StreamedRequests<>(this);
        this.ofMethod = rules.counts().of(definition.getMethodDescriptor());
        this.arrivalNanos = ofMethod.begin();
    }

    /** Ends the response. */
    abstract void sendStatus(Status status);

    /** Returns the error for a request of this size. */
    abstract Status tooLarge(long bytes);

    /** Lets the client of a stream send this many more bytes. */
    abstract void consumed(int bytes);

    /** Returns the maximum size of a message that is passed to {@link #receive}. */
    int maxMessageBytes() {
        return rules.maxMessageBytes();
    }

    final Exchange exchange() {
        return exchange;
    }

    final CallRules rules() {
        return rules;
    }

    final MessageReader<Q> reader() {
        return reader;
    }

    final boolean hasOneRequest() {
        return definition.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** Returns whether the response has ended, or the client has left. */
    final boolean isClosed() {
        return ended || cancelled;
    }

    /** Returns whether {@link #receive} has got the last part. */
    final boolean isReceived() {
        return received;
    }

    /** Passes on the next part of the requests, which are in the format of gRPC. */
    final void receive(ByteBuf part, boolean last) {
        if (!isClosed() && !received) {
            received = last;
            pass(() -> reader.read(part));
        }
    }

    /** Starts the service, which can end the call at once. A stream needs this before {@link #receive}. */
    final void start() {
        CallRules.admit(getMethodDescriptor(), charge());
        service = definition.getServerCallHandler().startCall(this, new Metadata());
        service.onReady();
    }

    final Listener<Q> service() {
        return Objects.requireNonNull(service);
    }

    /** Runs an action with the service. An exception ends the call. */
    final void pass(Runnable action) {
        try {
            run(action);
        } catch (Throwable e) {
            run(() -> end(rules.statusOf(getMethodDescriptor().getFullMethodName(), e)));
        }
    }

    final void countRequest(int messageBytes) {
        requestBytes = messageBytes;
        counts().received(messageBytes);
    }

    /** Counts the end of this call. Only the first code counts. */
    private void countEnd(Status.Code code) {
        if (!endCounted) {
            endCounted = true;
            ofMethod.end(code, arrivalNanos);
        }
    }

    @Override
    public final void request(int count) {
        reader.request(count);
    }

    @Override
    public final void setSuspended(boolean value) {
        reader.setSuspended(value);
    }

    @Override
    public final Turns turns() {
        return exchange.turns();
    }

    @Override
    public final void sendHeaders(Metadata headers) {
        // They are sent with the first message. If that cannot be encoded, the call can still end with an error.
    }

    @Override
    public final void close(Status status, Metadata trailers) {
        close(status, StreamErrors.PAUSE_MILLIS);
    }

    private void close(Status status, long pauseMillis) {
        if (ended) {
            return;
        }
        Status sent = rules.forClient(this, getMethodDescriptor(), status);
        countEnd(sent.getCode());
        reader.close();
        if (pauseMillis == 0 || Objects.equals(sent.getDescription(), status.getDescription())) {
            sendStatus(sent);
        } else {
            turns().addLater(
                            () -> {
                                if (!cancelled) {
                                    sendStatus(sent);
                                }
                            },
                            pauseMillis);
        }
        ended = true;
        if (service != null && !cancelled) {
            service.onComplete();
        }
    }

    @Override
    public final void end(Status status) {
        close(status, new Metadata());
    }

    @Override
    public void writable() {
        if (service != null) {
            // Requests come first, or a service that always has more to send would never receive one.
            reader.resume();
        }
        if (service != null && !isClosed()) {
            pass(service::onReady);
        }
    }

    @Override
    public final void canceled() {
        cancelled = true;
        countEnd(Status.Code.CANCELLED);
        reader.close();
        if (service != null && !ended) {
            run(service::onCancel);
        }
    }

    @Override
    public final void onlyReads() {
        onlyReads = true;
    }

    /** A single request that has been passed on may have taken effect, so its client must not get a rejection. */
    @Override
    public final void revoked(ServerError error) {
        if (service == null || !hasOneRequest() || onlyReads) {
            // Other calls wait for this memory.
            close(error.status(), 0);
        }
    }

    @Override
    public final void stopped() {
        end(ServerError.STOPPED.status());
    }

    @Override
    public final boolean isLasting() {
        return CallRules.isLasting(getMethodDescriptor());
    }

    @Override
    public final boolean isWritable() {
        return exchange.isWritable();
    }

    @Override
    public boolean isReady() {
        return !isClosed() && exchange.isWritable();
    }

    @Override
    public final boolean isCancelled() {
        return cancelled;
    }

    @Override
    public final MethodDescriptor<Q, A> getMethodDescriptor() {
        return definition.getMethodDescriptor();
    }

    @Override
    public final Channel channel() {
        return exchange.channel();
    }

    @Override
    public final boolean isForwarded() {
        return exchange.isForwarded();
    }

    @Override
    public final Charge charge() {
        return exchange.charge();
    }

    @Override
    public final CallCounts counts() {
        return rules.counts();
    }

    @Override
    public final long arrivalNanos() {
        return arrivalNanos;
    }

    @Override
    public final int requestBytes() {
        return requestBytes;
    }
}
