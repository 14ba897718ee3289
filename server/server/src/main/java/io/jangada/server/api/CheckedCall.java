package io.jangada.server.api;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.Refusals;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.cluster.Polling;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a call to its service when the store {@linkplain Rebuild may answer}. If a single request is
 * {@linkplain Refusals refused by a stale state}, the service gets it a second time. Used on the event loop of the
 * connection.
 */
final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final IncomingCall context = IncomingCall.current();
    private final ServerCallHandler<Q, A> handler;
    private final CallChecks checks;
    private final Backend backend;
    private final boolean single;

    /** The current attempt; null while the call waits. */
    private @Nullable Listener<Q> service;

    /** The request, as long as a second attempt is possible. */
    private @Nullable Q repeatable;

    private @Nullable CompletableFuture<?> awaited;
    private boolean anyAlarm;
    private boolean halfClosed;
    private boolean closed;

    CheckedCall(ServerCall<Q, A> call, ServerCallHandler<Q, A> handler, CallChecks checks, Backend backend) {
        super(call);
        this.handler = handler;
        this.checks = checks;
        this.backend = backend;
        this.single = call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** Returns the listener for the connection. */
    Listener<Q> begin() {
        if (!single && !isRejectedByLearner(null)) {
            whenRebuilt(this::startStream);
        }
        return new Events();
    }

    private boolean isRejectedByLearner(@Nullable Q request) {
        // Installers use a new voter as soon as it is healthy, which can be a moment before its promotion.
        if (backend.clusterView().staysLearner() && (request == null || !LearnerRules.isAllowed(request))) {
            end(LearnerRules.errorFor(context, getMethodDescriptor()).status());
        }
        return closed;
    }

    private void whenRebuilt(Runnable start) {
        if (backend.rebuild().mayAnswer()) {
            start.run();
            return;
        }
        if (backend.rebuild().lacksSpace()) {
            end(ServerError.BEHIND_FULL_DISK.status());
            return;
        }
        Duration timeout = Duration.ofNanos(
                UnaryCall.deadlineOf(context, backend.limits(), context.nanoTime()) - context.nanoTime());
        after(
                new Polling(backend.requests().clock(), context.eventLoop())
                        .until(() -> closed || backend.rebuild().mayAnswer(), timeout),
                () -> {
                    if (backend.rebuild().mayAnswer()) {
                        start.run();
                    } else {
                        end((backend.watch().leaderKnown() ? ServerError.REBUILDING : ServerError.NO_LEADER).status());
                    }
                });
    }

    private void after(CompletableFuture<?> wait, Runnable next) {
        awaited = wait;
        wait.thenRunAsync(
                        () -> {
                            if (!closed) {
                                context.run(next);
                            }
                        },
                        context.eventLoop())
                .exceptionallyAsync(
                        failure -> {
                            end(GrpcErrors.statusOf(
                                    getMethodDescriptor().getFullMethodName(), GrpcErrors.causeOf(failure)));
                            return null;
                        },
                        context.eventLoop());
    }

    private void startStream() {
        // A service asks for its first request before its listener exists.
        context.setSuspended(true);
        Listener<Q> started = handler.startCall(this, new Metadata());
        service = started;
        if (closed) {
            started.onComplete();
        } else if (halfClosed) {
            started.onHalfClose();
        }
        context.setSuspended(false);
    }

    private void attempt(Q request) {
        anyAlarm = !backend.store().alarms().isEmpty();
        if (isAllowed(request)) {
            Listener<Q> started = handler.startCall(this, new Metadata());
            service = started;
            started.onReady();
            started.onMessage(request);
            started.onHalfClose();
        }
    }

    private boolean isAllowed(Q message) {
        Status error = checks.errorFor(getMethodDescriptor(), message);
        if (error != null) {
            close(error, new Metadata());
        }
        return error == null;
    }

    @Override
    public void sendMessage(A message) {
        repeatable = null;
        super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Q request = repeatable;
        repeatable = null;
        if (request == null || closed || !Refusals.mayBeStale(status, anyAlarm)) {
            end(status);
            return;
        }
        if (service != null) {
            service.onComplete();
        }
        service = null;
        boolean local = LearnerRules.isAllowed(request) || request instanceof MemberListRequest;
        after(Refusals.confirm(backend, context, status, local), () -> whenRebuilt(() -> attempt(request)));
    }

    private void end(Status status) {
        closed = true;
        context.end(status);
    }

    private final class Events extends Listener<Q> {
        @Override
        public void onMessage(Q message) {
            if (!single) {
                if (service != null && isAllowed(message)) {
                    service.onMessage(message);
                }
            } else if (checks.needsNoStore(message)) {
                attempt(message);
            } else if (!isRejectedByLearner(message)) {
                repeatable = message;
                whenRebuilt(() -> attempt(message));
            }
        }

        @Override
        public void onHalfClose() {
            halfClosed = true;
            if (!single && !closed && service != null) {
                service.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (service != null) {
                service.onReady();
            }
        }

        @Override
        public void onCancel() {
            ended(Listener::onCancel);
        }

        @Override
        public void onComplete() {
            ended(Listener::onComplete);
        }

        private void ended(Consumer<Listener<Q>> event) {
            closed = true;
            repeatable = null;
            if (service != null) {
                event.accept(service);
            } else if (awaited != null) {
                context.charge().keepUntil(awaited);
            }
        }
    }
}
