package io.jangada.verify.history;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A simulated client of the services, which judges their responses. Each call ends, at the latest by its timeout. */
abstract class ServiceClient {
    final KvCluster cluster;
    final SimRandom chance;
    private boolean stopped;

    /** The outcome of a call. */
    record Reply<A>(KvMember member, long sentNanos, Status status, List<A> messages) {
        boolean isOk() {
            return status.isOk();
        }

        A first() {
            return messages.get(0);
        }

        boolean says(String text) {
            return String.valueOf(status.getDescription()).contains(text);
        }

        @Override
        public String toString() {
            return member.name() + " answers a call of " + sentNanos / 1_000_000 + " ms with "
                    + (isOk() ? "OK" : status.getDescription());
        }
    }

    ServiceClient(KvCluster cluster) {
        this.cluster = cluster;
        this.chance = cluster.chance();
    }

    abstract void start();

    void stop() {
        stopped = true;
    }

    /** Runs the next step after a random pause with this mean, in election timeouts, unless the client has stopped. */
    final void pause(double timeouts, Runnable step) {
        cluster.after(1 + chance.exponential((long) (timeouts * cluster.timeoutNanos())), () -> {
            if (!stopped) {
                step.run();
            }
        });
    }

    /** Calls a random member as root. */
    final <Q, A> void call(MethodDescriptor<Q, A> method, Q request, Consumer<Reply<A>> then) {
        call(cluster.pick(), SimCall.ROOT, method, request, then);
    }

    final <Q, A> void call(
            KvMember member, String credentials, MethodDescriptor<Q, A> method, Q request, Consumer<Reply<A>> then) {
        call(
                member,
                credentials,
                chance.between(cluster.timeoutNanos() / 2, 3 * cluster.timeoutNanos()),
                method,
                request,
                then);
    }

    /** Sends one request. At the timeout, the client cancels the call, relies on its deadline, or does both. */
    final <Q, A> void call(
            KvMember member,
            String credentials,
            long timeoutNanos,
            MethodDescriptor<Q, A> method,
            Q request,
            Consumer<Reply<A>> then) {
        long sentNanos = cluster.now();
        // etcd's clients give their streams of renewals no deadline.
        boolean hasDeadline = chance.chance(0.5) && !method.equals(LeaseGrpc.getLeaseKeepAliveMethod());
        ClientCall<Q, A> call = new SimConnection(member, cluster, credentials, hasDeadline ? timeoutNanos : 0)
                .newCall(method, CallOptions.DEFAULT);
        ClientCall.Listener<A> listener = new ClientCall.Listener<>() {
            private final List<A> messages = new ArrayList<>();
            private boolean ended;

            @Override
            public void onMessage(A message) {
                messages.add(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!ended) {
                    ended = true;
                    then.accept(new Reply<>(member, sentNanos, status, messages));
                }
            }
        };
        call.start(listener, new Metadata());
        call.sendMessage(request);
        call.halfClose();
        cluster.after(timeoutNanos, () -> {
            if (!hasDeadline || chance.chance(0.8)) {
                call.cancel(null, null);
            }
            listener.onClose(Status.CANCELLED, new Metadata());
        });
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
