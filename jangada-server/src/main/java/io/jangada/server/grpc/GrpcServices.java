package io.jangada.server.grpc;

import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.web.Exchange;
import io.jangada.server.web.Http2Exchange;
import io.jangada.server.web.Response;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The gRPC services of a server. */
public final class GrpcServices {

    private final Map<String, LazyService> services = new HashMap<>();
    private final Map<AsciiString, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
    private final GrpcLimits limits;
    private volatile @Nullable Status stopped;

    public GrpcServices(List<LazyService> services, GrpcLimits limits) {
        this.limits = limits;
        services.forEach(service -> this.services.put(service.name(), service));
    }

    /** Returns the method at a path like {@code /service/method}, or null. */
    public @Nullable ServerMethodDefinition<?, ?> methodAt(CharSequence path) {
        AsciiString key = AsciiString.of(path);
        ServerMethodDefinition<?, ?> known = methods.get(key);
        return known == null && describe(path.toString()) ? methods.get(key) : known;
    }

    /** Adds the methods of the service in this path. Returns false if there is none, or if they were there. */
    private boolean describe(String path) {
        int end = path.lastIndexOf('/');
        LazyService service = end < 1 ? null : services.get(path.substring(1, end));
        if (service == null) {
            return false;
        }
        synchronized (this) {
            for (ServerMethodDefinition<?, ?> method : service.definition().getMethods()) {
                ServerMethodDefinition<?, ?> unused = methods.putIfAbsent(
                        AsciiString.of("/" + method.getMethodDescriptor().getFullMethodName()), method);
            }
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
            return GrpcCall.begin(stream, method, limits);
        }
        return Exchange.Listener.NONE;
    }

    /** Ends a gRPC call for which there is no memory. Returns false if the request is none. */
    public boolean reject(Exchange exchange, Status status) {
        limits.whenRejected().run();
        if (exchange instanceof Http2Exchange stream && GrpcHeaders.isCall(stream.headers())) {
            GrpcHeaders.reject(stream, status);
            return true;
        }
        return false;
    }
}
