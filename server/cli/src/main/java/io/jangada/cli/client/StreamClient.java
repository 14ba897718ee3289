package io.jangada.cli.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.jangada.cli.client.EndpointLoop.Retry;
import io.jangada.server.client.ServerEndpoint;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Receives responses for an unlimited time. If a server fails or has no leader, the client calls the next one. Not
 * thread-safe.
 */
public final class StreamClient {
    /** The pause after each endpoint has been tried once. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final EndpointLoop endpoints;
    private final Consumer<String> notices;
    private boolean answered;

    /** @param notices receives a message for the user when a connection is lost */
    public StreamClient(List<ServerEndpoint> endpoints, Consumer<String> notices) {
        this.endpoints = new EndpointLoop(endpoints);
        this.notices = notices;
    }

    /**
     * Calls a method until the receiver returns false.
     *
     * @param request returns the request for the first call, and for each next one after a lost connection
     * @throws ClientException if no server can be reached before the first response, or if a server rejects the request
     */
    public <Q, R> void receive(MethodDescriptor<Q, R> method, Supplier<Q> request, Predicate<R> receiver) {
        answered = false;
        ServerEndpoint _ = endpoints.first(
                Retry.IF_UNAVAILABLE, endpoint -> pass(endpoint, method, request.get(), receiver), this::pause);
    }

    /** Returns the endpoint when the receiver has ended the call. */
    private <Q, R> ServerEndpoint pass(
            ServerEndpoint endpoint, MethodDescriptor<Q, R> method, Q request, Predicate<R> receiver) {
        ClientCall<Q, R> call = channel(endpoint).newCall(method, CallOptions.DEFAULT);
        boolean received = false;
        try {
            Iterator<R> responses = ClientCalls.blockingServerStreamingCall(call, request);
            while (responses.hasNext()) {
                received = true;
                answered = true;
                if (!receiver.test(responses.next())) {
                    return endpoint;
                }
            }
            throw Status.UNAVAILABLE
                    .withDescription("the server has ended the call")
                    .asRuntimeException();
        } catch (StatusRuntimeException e) {
            if (received && e.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                notices.accept(EndpointLoop.describe(endpoint, e) + "; continuing as soon as a server answers");
            }
            throw e;
        } finally {
            call.cancel("the client needs no more responses", null);
        }
    }

    /** Returns whether to try all endpoints again, after a pause. */
    private boolean pause() {
        if (answered) {
            LockSupport.parkNanos(this, RETRY_NANOS);
        }
        return answered;
    }

    private static Channel channel(ServerEndpoint endpoint) {
        // With this header, a server without a leader ends the call. Otherwise, it would be silent.
        Metadata metadata = new Metadata();
        metadata.put(HAS_LEADER, "true");
        return ClientInterceptors.intercept(endpoint.unlimited(), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }
}
