package io.jangada.server.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The decisions of the services that calls need, over gRPC and as JSON.
 *
 * @param maxMessageBytes the maximum size of a message
 * @param credentials gets the method of the current call, and fails unless the call is from a user
 * @param busy returns whether so many requests are in progress that connections with many calls must wait
 * @param hadLeader returns whether this member has caught up with a leader since its start
 * @param errors returns the status for the name of a call and its exception
 * @param counts receives the measurements of the calls
 */
public record CallRules(
        int maxMessageBytes,
        Function<String, CompletableFuture<?>> credentials,
        BooleanSupplier busy,
        BooleanSupplier hadLeader,
        BiFunction<String, Throwable, Status> errors,
        CallCounts counts) {
    private static final Set<String> WAITING_METHODS = Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");

    /** A stream that ends as soon as its range is sent, and so has the limits of a single response. */
    private static final String RANGE_STREAM = "etcdserverpb.KV/RangeStream";

    /** Returns the status with which a call ends that failed with an exception. */
    Status statusOf(String call, Throwable failure) {
        return failure instanceof StatusRuntimeException known ? known.getStatus() : errors.apply(call, failure);
    }

    /** Returns the status for the client of a call that ends with this one. */
    public Status forClient(IncomingCall call, MethodDescriptor<?, ?> method, Status status) {
        return status.isOk()
                ? status
                : StreamErrors.forClient(method, status, call.requiresLeader() && hadLeader.getAsBoolean());
    }

    /** Returns whether clients decide how long a call of this method lasts. */
    static boolean isLasting(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                ? WAITING_METHODS.contains(method.getFullMethodName())
                : !method.getFullMethodName().equals(RANGE_STREAM);
    }

    /**
     * Moves the memory of a call that is about to start to its next use.
     *
     * @throws io.grpc.StatusRuntimeException if there are too many lasting calls
     */
    static void admit(MethodDescriptor<?, ?> method, Charge charge) {
        long headerBytes = charge.release(Use.REQUESTS);
        if (!isLasting(method)) {
            charge.add(Use.WORK, headerBytes);
        } else if (!charge.tryAdd(Use.LASTING, headerBytes + charge.release(Use.WORK))) {
            charge.refused(Limit.LASTING_MEMORY);
            throw ServerError.TOO_MANY_REQUESTS.status().asRuntimeException();
        }
    }
}
