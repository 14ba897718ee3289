package io.jangada.server.rpc;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Http2Exchange;
import io.jangada.server.net.Response;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The gRPC services of a server. */
public final class GrpcServices {

    private final Source services;
    private final Map<AsciiString, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
    private final CallRules limits;
    private volatile @Nullable Status stopped;

    /** Provides services by their names. */
    @FunctionalInterface
    public interface Source {
        /** Returns the service with this full name, or null. Each call for a name must return the same service. */
        @Nullable
        ServerServiceDefinition find(String name);
    }

    public GrpcServices(Source services, CallRules limits) {
        this.services = services;
        this.limits = limits;
    }

    /** Returns the method at a path like {@code /service/method}, or null. */
    public @Nullable ServerMethodDefinition<?, ?> methodAt(CharSequence path) {
        AsciiString key = AsciiString.of(path);
        ServerMethodDefinition<?, ?> known = methods.get(key);
        return known == null && describe(path.toString()) ? methods.get(key) : known;
    }

    /** Adds the methods of the service in this path. Returns false if there is no such service. */
    private boolean describe(String path) {
        int end = path.lastIndexOf('/');
        ServerServiceDefinition service = end < 1 ? null : services.find(path.substring(1, end));
        if (service == null) {
            return false;
        }
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            methods.put(AsciiString.of("/" + method.getMethodDescriptor().getFullMethodName()), method);
        }
        return true;
    }

    /** Rejects new calls with this status. */
    public void stop(Status status) {
        stopped = status;
    }

    /** Starts a call. Returns null if the request is none. */
    public Exchange.@Nullable Listener begin(Exchange exchange) {
        if (!(exchange instanceof Http2Exchange stream) || !GrpcHeaders.isCall(stream.headers())) {
            if (methodAt(exchange.path()) == null) {
                return null;
            }
            exchange.respond(Response.text(415, "gRPC calls need HTTP/2 and the content type application/grpc\n"));
            return Exchange.Listener.NONE;
        }
        CharSequence path = stream.headers().path();
        ServerMethodDefinition<?, ?> method = path == null ? null : methodAt(path);
        Status stopping = stopped;
        if (method == null) {
            GrpcHeaders.reject(stream, Status.UNIMPLEMENTED.withDescription("unknown method " + path));
        } else if (stopping != null) {
            GrpcHeaders.reject(stream, stopping);
        } else {
            return new GrpcCall<>(stream, method, limits).begin();
        }
        return Exchange.Listener.NONE;
    }

    public CallRules limits() {
        return limits;
    }
}
