package io.jangada.server.net;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.measure.MethodCounts;

/**
 * A call that counts its start, its end and its bytes. Used on the event loop of the connection.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
abstract class CountedCall<Q, A> extends ServerCall<Q, A> implements IncomingCall {
    private final CallCounts counts;
    private final MethodCounts ofMethod;
    private final long arrivalNanos;
    private int requestBytes;
    private boolean endCounted;

    CountedCall(MethodDescriptor<Q, A> method, CallCounts counts) {
        this.counts = counts;
        this.ofMethod = counts.of(method);
        this.arrivalNanos = ofMethod.begin();
    }

    final void countRequest(int messageBytes) {
        requestBytes = messageBytes;
        counts.received(messageBytes);
    }

    /** Counts the end of this call. Only the first code counts. */
    final void countEnd(Status.Code code) {
        if (!endCounted) {
            endCounted = true;
            ofMethod.end(code, arrivalNanos);
        }
    }

    @Override
    public final CallCounts counts() {
        return counts;
    }

    @Override
    public final long arrivalNanos() {
        return arrivalNanos;
    }

    @Override
    public final int requestBytes() {
        return requestBytes;
    }
}
