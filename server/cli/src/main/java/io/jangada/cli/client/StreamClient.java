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
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives responses for an unlimited time. If a server fails or has no leader, the client calls the next one. Not
 * thread-safe.
 */
public final class StreamClient {
    /** The pause after each endpoint has been tried once. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final List<ServerEndpoint> endpoints;
    private final Consumer<String> notices;
    private int current;

    /** @param notices receives a message for the user when a connection is lost */
    public StreamClient(List<ServerEndpoint> endpoints, Consumer<String> notices) {
        this.endpoints = List.copyOf(endpoints);
        this.notices = notices;
    }

    /**
     * Calls a method until the receiver returns false.
     *
     * @param request returns the request for the first call, and for each next one after a lost connection
     * @throws ClientException if no server can be reached before the first response, or if a server rejects the request
     */
    public <Q, R> void receive(MethodDescriptor<Q, R> method, Supplier<Q> request, Predicate<R> receiver) {
        boolean answered = false;
        List<String> unreachable = new ArrayList<>();
        for (int tried = 1; ; tried++) {
            ServerEndpoint endpoint = endpoints.get(current);
            Responses<Q, R> responses = new Responses<>(endpoint, method);
            StatusRuntimeException failure = responses.pass(request.get(), receiver);
            if (failure == null) {
                return;
            }
            boolean neverSent = CallProblem.neverSent(failure);
            Status.Code code = failure.getStatus().getCode();
            String problem = CallProblem.message(endpoint, failure) + " (" + code + ")";
            if (!neverSent && code != Status.Code.UNAVAILABLE) {
                throw new ClientException(ClientException.Kind.FAILED, problem);
            }
            if (responses.received) {
                answered = true;
                notices.accept(problem + "; continuing as soon as a server answers");
            }
            if (neverSent) {
                unreachable.add(CallProblem.unreachable(endpoint, failure));
            }
            current = (current + 1) % endpoints.size();
            if (tried % endpoints.size() == 0) {
                if (!answered) {
                    throw unreachable.size() == endpoints.size()
                            ? ClientException.unreachable(unreachable)
                            : new ClientException(ClientException.Kind.FAILED, problem);
                }
                LockSupport.parkNanos(this, RETRY_NANOS);
            }
        }
    }

    private static Channel channel(ServerEndpoint endpoint) {
        // With this header, a server without a leader ends the call. Otherwise, it would be silent.
        Metadata metadata = new Metadata();
        metadata.put(HAS_LEADER, "true");
        return ClientInterceptors.intercept(endpoint.unlimited(), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /** The responses of one call. */
    private static final class Responses<Q, R> {
        private final ServerEndpoint endpoint;
        private final MethodDescriptor<Q, R> method;
        private boolean received;

        Responses(ServerEndpoint endpoint, MethodDescriptor<Q, R> method) {
            this.endpoint = endpoint;
            this.method = method;
        }

        /** Returns why the call ended, or null if the receiver ended it. */
        @Nullable
        StatusRuntimeException pass(Q request, Predicate<R> receiver) {
            try {
                return pass(channel(endpoint).newCall(method, CallOptions.DEFAULT), request, receiver);
            } catch (StatusRuntimeException e) {
                // The host is unknown.
                return e;
            }
        }

        private @Nullable StatusRuntimeException pass(ClientCall<Q, R> call, Q request, Predicate<R> receiver) {
            try {
                Iterator<R> responses = ClientCalls.blockingServerStreamingCall(call, request);
                while (responses.hasNext()) {
                    received = true;
                    if (!receiver.test(responses.next())) {
                        return null;
                    }
                }
                return Status.UNAVAILABLE
                        .withDescription("the server has ended the call")
                        .asRuntimeException();
            } catch (StatusRuntimeException e) {
                return e;
            } finally {
                call.cancel("the client needs no more responses", null);
            }
        }
    }
}
