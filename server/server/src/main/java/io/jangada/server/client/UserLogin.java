package io.jangada.server.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthenticateRequest;
import org.jspecify.annotations.Nullable;

/**
 * Adds the token of a user to all calls. The first call logs in, and all servers of the cluster accept the token.
 * Without authentication, no token is necessary. Thread-safe.
 */
public final class UserLogin implements ClientInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final AuthenticateRequest request;
    private @Nullable String token;

    public UserLogin(String user, String password) {
        this.request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                String current = token(next, options.getDeadline());
                if (!current.isEmpty()) {
                    headers.put(TOKEN, current);
                }
                super.start(listener, headers);
            }
        };
    }

    /** Lets the next call log in again. */
    synchronized void discardToken() {
        token = null;
    }

    /** Returns the token; empty if the cluster needs none. */
    private synchronized String token(Channel server, @Nullable Deadline deadline) {
        String known = token;
        if (known == null) {
            known = login(server, deadline);
            token = known;
        }
        return known;
    }

    private String login(Channel server, @Nullable Deadline deadline) {
        try {
            return AuthGrpc.newBlockingStub(server)
                    .withDeadline(deadline)
                    .authenticate(request)
                    .getToken();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                return "";
            }
            throw e;
        }
    }
}
