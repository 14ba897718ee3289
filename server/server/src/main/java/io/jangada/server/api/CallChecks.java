package io.jangada.server.api;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.CallAccess;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import org.jspecify.annotations.Nullable;

/** The checks that each call passes before its service: metadata, the rules for learners, credentials and alarms. */
final class CallChecks implements ServerInterceptor {
    private final Backend backend;
    private final CallAccess access;
    private final RequestMetadata metadata;
    private final AlarmRules alarms;

    CallChecks(Backend backend) {
        this.backend = backend;
        this.access = new CallAccess(backend.access());
        this.metadata = new RequestMetadata(backend.watch());
        this.alarms = new AlarmRules(backend.alarms());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Status error = metadata.errorFor(IncomingCall.current());
        if (error != null) {
            call.close(error, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new CheckedCall<>(call, next, this, backend).begin();
    }

    /** Returns whether this request gets an answer while the store is being rebuilt. It shows the progress. */
    boolean needsNoStore(Object request) {
        return (request instanceof StatusRequest || request instanceof StateRequest)
                && access.errorFor("etcdserverpb.Maintenance/Status", "") == null;
    }

    /** Returns why the state of the store rejects a message of the current call, or null if it is allowed. */
    @Nullable
    Status errorFor(MethodDescriptor<?, ?> method, Object message) {
        String service = String.valueOf(method.getServiceName());
        Status denied = access.errorFor(method.getFullMethodName(), service);
        ServerError alarm = alarms.errorFor(message, service);
        return denied != null || alarm == null ? denied : alarm.status();
    }
}
