package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.UnaryCall;
import java.time.Duration;
import java.util.function.BiConsumer;

/** The methods of a gRPC service. A handler runs on the event loop of its call, after the {@link Gate}. */
final class ServiceMethods {
    private final Backend backend;
    private final Gate gate;
    private final ServerServiceDefinition.Builder methods;

    ServiceMethods(Backend backend, ServiceDescriptor service) {
        this.backend = backend;
        this.gate = new Gate(backend);
        this.methods = ServerServiceDefinition.builder(service);
    }

    /** Adds a method with one request and one response. The log shows its slow calls with this name. */
    <Q, A extends MessageLite> ServiceMethods unary(
            MethodDescriptor<Q, A> method, String name, BiConsumer<Q, UnaryCall<A>> handler) {
        return stream(method, UnaryCall.handler(name, backend, backend.limits().slowRequest(), handler));
    }

    /** Adds a method that waits for other clients or works long, so that its duration is not worth a log line. */
    <Q, A extends MessageLite> ServiceMethods waiting(
            MethodDescriptor<Q, A> method, String name, BiConsumer<Q, UnaryCall<A>> handler) {
        return stream(method, UnaryCall.handler(name, backend, Duration.ZERO, handler));
    }

    /** Adds a method whose handler receives the events of its calls. */
    <Q, A> ServiceMethods stream(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        methods.addMethod(method, (call, headers) -> new CheckedCall<>(call, handler, gate, backend).begin());
        return this;
    }

    /** Returns the service. Fails if it lacks one of its methods. */
    ServerServiceDefinition build() {
        return methods.build();
    }
}
