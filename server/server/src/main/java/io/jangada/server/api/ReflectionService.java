package io.jangada.server.api;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.InternalServer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The reflection service of gRPC, with which tools such as grpcurl find the services of a server. */
final class ReflectionService {
    static final String NAME = "grpc.reflection.v1.ServerReflection";

    /** Older tools know only this name of the service. Its messages are the same. */
    static final String FORMER_NAME = "grpc.reflection.v1alpha.ServerReflection";

    private ReflectionService() {}

    /** Returns the service with one of its two names. */
    static ServerServiceDefinition of(String name, List<ServerServiceDefinition> described) {
        ServerServiceDefinition service = ServerInterceptors.intercept(
                ProtoReflectionServiceV1.newInstance(), new WithServices(new Described(described)));
        return name.equals(NAME) ? service : renamed(service, name);
    }

    private static ServerServiceDefinition renamed(ServerServiceDefinition service, String name) {
        ServerServiceDefinition.Builder result = ServerServiceDefinition.builder(name);
        service.getMethods().forEach(method -> result.addMethod(renamed(method, name)));
        return result.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> renamed(ServerMethodDefinition<Q, A> method, String service) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        String name = MethodDescriptor.generateFullMethodName(service, String.valueOf(descriptor.getBareMethodName()));
        return ServerMethodDefinition.create(
                descriptor.toBuilder()
                        .setFullMethodName(name)
                        .setSchemaDescriptor(null)
                        .build(),
                method.getServerCallHandler());
    }

    /** Provides the services to the reflection service, which asks gRPC's own server for them. */
    private record WithServices(Server server) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
            Context context = Context.current().withValue(InternalServer.SERVER_CONTEXT_KEY, server);
            return Contexts.interceptCall(context, call, metadata, next);
        }
    }

    /** A list of services in the form of gRPC's server. */
    private static final class Described extends Server {
        private final List<ServerServiceDefinition> services;

        Described(List<ServerServiceDefinition> services) {
            this.services = services;
        }

        @Override
        public List<ServerServiceDefinition> getImmutableServices() {
            return services;
        }

        @Override
        public Server start() {
            return this;
        }

        @Override
        public Server shutdown() {
            return this;
        }

        @Override
        public Server shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }

        @Override
        public void awaitTermination() {}
    }
}
