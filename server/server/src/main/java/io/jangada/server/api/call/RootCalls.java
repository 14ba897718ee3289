package io.jangada.server.api.call;

import io.jangada.server.auth.AccessControl;
import io.jangada.server.cluster.ClusterRequests;

/** Runs the calls of root that change the cluster without a command, so that the store cannot check their user. */
public final class RootCalls {
    private final ClusterRequests<?> requests;
    private final AccessControl access;

    public RootCalls(Backend backend) {
        this.requests = backend.requests();
        this.access = backend.access();
    }

    /** Runs a step of a call if its user is root in the latest state. */
    public void run(UnaryCall<?> call, Runnable step) {
        call.step(() -> call.after(requests.readBarrier(call.deadlineNanos(), call.eventLoop()), index -> {
            access.requireRoot(call.caller());
            step.run();
        }));
    }
}
