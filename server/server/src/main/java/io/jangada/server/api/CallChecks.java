package io.jangada.server.api;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.CallAccess;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;

/** The checks that each call passes before its service: credentials, metadata, alarms and the rules for learners. */
final class CallChecks implements ServerInterceptor {
    private final CallAccess access;
    private final RequestMetadata metadata;
    private final AlarmRules alarms;
    private final ClusterView clusterView;

    CallChecks(Backend backend) {
        this.access = new CallAccess(backend.access());
        this.metadata = new RequestMetadata(backend.watch());
        this.alarms = new AlarmRules(backend.alarms());
        this.clusterView = backend.clusterView();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = String.valueOf(call.getMethodDescriptor().getServiceName());
        Status error = access.errorFor(call.getMethodDescriptor().getFullMethodName(), service);
        if (error == null) {
            error = metadata.errorFor(IncomingCall.current());
        }
        if (error != null) {
            call.close(error, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        // Installers use a new voter as soon as it is healthy, which can be a moment before its promotion.
        ServerError ofLearner = clusterView.staysLearner()
                ? LearnerRules.errorFor(IncomingCall.current(), call.getMethodDescriptor())
                : null;
        return new MessageCheck<>(next.startCall(call, headers), call, message -> {
            ServerError alarm = alarms.errorFor(message, service);
            return alarm == null && ofLearner != null && !LearnerRules.isAllowed(message) ? ofLearner : alarm;
        });
    }
}
