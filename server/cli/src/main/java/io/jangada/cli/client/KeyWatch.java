package io.jangada.cli.client;

import io.grpc.Status;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.function.Predicate;

/**
 * A watch that continues on another server if the connection is lost. It delivers each change once, in order. Not
 * thread-safe.
 */
public final class KeyWatch {
    private final StreamClient client;
    private final WatchCreateRequest.Builder request;

    public KeyWatch(StreamClient client, WatchCreateRequest request) {
        this.client = client;
        // Progress reports move the start of the next call. Without them, a watch of keys that rarely change could
        // need revisions that have been compacted.
        this.request = request.toBuilder().setProgressNotify(true);
    }

    /**
     * Passes the changes to the receiver until that returns false.
     *
     * @throws ClientException if no server can be reached at the start, or if the changes have been compacted
     */
    public void run(Predicate<WatchResponse> receiver) {
        client.receive(
                WatchGrpc.getWatchMethod(),
                () -> WatchRequest.newBuilder().setCreateRequest(request).build(),
                response -> accept(response, receiver));
    }

    private boolean accept(WatchResponse response, Predicate<WatchResponse> receiver) {
        if (response.getCanceled()) {
            if (EndpointLoop.needsLogin(response.getCancelReason())) {
                throw Status.UNAUTHENTICATED.withDescription(reason(response)).asRuntimeException();
            }
            throw new ClientException(ClientException.Kind.FAILED, reason(response));
        }
        int count = response.getEventsCount();
        if (count > 0) {
            request.setStartRevision(response.getEvents(count - 1).getKv().getModRevision() + 1);
            return receiver.test(response);
        }
        // A new watch without a start revision, and a progress report, have seen all changes until this revision.
        if (!response.getCreated() || request.getStartRevision() == 0) {
            request.setStartRevision(
                    Math.max(request.getStartRevision(), response.getHeader().getRevision() + 1));
        }
        return true;
    }

    private String reason(WatchResponse response) {
        long oldest = response.getCompactRevision();
        if (oldest == 0) {
            return "The server ended the watch: " + response.getCancelReason();
        }
        return "Cannot watch from revision " + request.getStartRevision() + ": the changes before revision " + oldest
                + " have been compacted. Read the current keys with 'jangada get', or start with --rev " + oldest + ".";
    }
}
