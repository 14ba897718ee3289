package io.jangada.server.api;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.jangada.server.net.ServerError;
import org.jspecify.annotations.Nullable;

/**
 * Checks each message of a call before the service receives it. A rejected message ends the call. A unary call starts
 * only when its message arrives.
 */
final class MessageCheck<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final Rule rule;
    private boolean rejected;

    /** Returns why a message is rejected, or null if it is allowed. */
    interface Rule {
        @Nullable
        ServerError errorFor(Object message);
    }

    MessageCheck(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, Rule rule) {
        super(listener);
        this.call = call;
        this.rule = rule;
    }

    @Override
    public void onMessage(Q message) {
        if (rejected) {
            return;
        }
        ServerError error = rule.errorFor(message);
        if (error == null) {
            super.onMessage(message);
        } else {
            rejected = true;
            call.close(error.status(), new Metadata());
        }
    }

    @Override
    public void onHalfClose() {
        if (!rejected) {
            super.onHalfClose();
        }
    }
}
