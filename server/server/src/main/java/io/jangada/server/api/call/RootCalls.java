package io.jangada.server.api.call;

import io.jangada.server.auth.AccessControl;
import io.jangada.server.cluster.ClusterRequests;

/**
 * Runs the calls of root that change the cluster without a command, so that the store cannot check their user. The
 * store of a new or restored member is empty at first, and then shows no sign of authentication.
 */
public final class RootCalls {
    private final ClusterRequests<?> requests;
    private final AccessControl access;

    public RootCalls(Backend backend) {
        this.requests = backend.requests();
        this.access = backend.access();
    }

    /** Runs a step of a call if its user is root, but not before this member has been up to date once. */
    public void run(UnaryCall<?> call, Runnable step) {
        Runnable checked = () -> {
            access.requireRoot(call.caller());
            step.run();
        };
        call.step(
                requests.hasBeenCurrent()
                        ? checked
                        : () -> call.after(
                                requests.readBarrier(call.deadlineNanos(), call.eventLoop()), index -> checked.run()));
    }
}
