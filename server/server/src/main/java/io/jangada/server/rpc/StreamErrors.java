package io.jangada.server.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.net.ServerError;
import java.util.Set;

/**
 * Selects the status with which a stream ends. etcd's Go client and jetcd reopen a stream only after the codes
 * {@code Unavailable} and {@code Internal}, and never after the text "no leader". So an error that etcd would not send
 * becomes {@code Unavailable}, with a text that the clients do not know.
 */
final class StreamErrors {
    /** The delay of such an error. Older Go clients reopen a stream at once, and would spin. */
    static final long PAUSE_MILLIS = 250;

    private static final String SNAPSHOT = "etcdserverpb.Maintenance/Snapshot";

    private static final Set<String> REOPENED = Set.of(
            "etcdserverpb.Watch/Watch", "etcdserverpb.Lease/LeaseKeepAlive", "v3electionpb.Election/Observe", SNAPSHOT);

    private static final String OF_SERVER = "etcdserver: ";

    private StreamErrors() {}

    /**
     * Returns the status for the client of a call that ends with this one.
     *
     * @param needsLeader whether etcd would report a missing leader: the client requires one, and this member has had
     *     one since its start. Before that, etcd completes no connection
     */
    static Status forClient(MethodDescriptor<?, ?> method, Status status, boolean needsLeader) {
        String name = method.getFullMethodName();
        String text = status.getDescription();
        if (text == null || !text.startsWith(OF_SERVER) || !REOPENED.contains(name)) {
            return status;
        }
        boolean onlyHere = switch (status.getCode()) {
            case RESOURCE_EXHAUSTED -> true;
            // The Go client repeats a backup at the same member without a limit, so its job would hang.
            case DATA_LOSS -> !name.equals(SNAPSHOT);
            default -> !needsLeader && text.equals(ServerError.NO_LEADER.text());
        };
        return onlyHere
                ? Status.UNAVAILABLE.withDescription(OF_SERVER + "this member cannot serve the stream ("
                        + text.substring(OF_SERVER.length()) + "). Use another member, or repeat later")
                : status;
    }
}
