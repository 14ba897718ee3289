package io.jangada.cli.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.internal.ChunkStream;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.data.BrokenTransferException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A backup that a server sends. The stream requests the next message after it has read the previous one, so a slow disk
 * needs no more memory. Not thread-safe.
 */
public final class BackupStream extends ChunkStream {
    private final ServerEndpoint endpoint;
    private final ClientCall<SnapshotRequest, SnapshotResponse> call;
    private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();
    private ByteBuffer blob = ByteBuffer.allocate(0);
    private @Nullable Status end;

    /** A message, or the status at the end. */
    private record Item(
            @Nullable SnapshotResponse message, @Nullable Status end) {}

    private BackupStream(ServerEndpoint endpoint) {
        this.endpoint = endpoint;
        this.call = endpoint.unlimited().newCall(MaintenanceGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
    }

    /** Requests a backup. The timeout of the endpoint applies to each message, not to the whole backup. */
    public static BackupStream open(ServerEndpoint endpoint) {
        BackupStream stream = new BackupStream(endpoint);
        stream.call.start(stream.new Receiver(), new Metadata());
        stream.call.sendMessage(SnapshotRequest.getDefaultInstance());
        stream.call.halfClose();
        stream.call.request(1);
        return stream;
    }

    private final class Receiver extends ClientCall.Listener<SnapshotResponse> {
        @Override
        public void onMessage(SnapshotResponse message) {
            items.add(new Item(message, null));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            items.add(new Item(null, status));
        }
    }

    @Override
    protected @Nullable ByteBuffer next() throws IOException {
        while (!blob.hasRemaining()) {
            if (end == null) {
                receive();
            }
            if (end != null) {
                if (end.isOk()) {
                    return null;
                }
                throw new BrokenTransferException(
                        "The backup from " + endpoint + " broke off: " + reason(end.asRuntimeException()),
                        end.asRuntimeException());
            }
        }
        return blob;
    }

    private void receive() throws InterruptedIOException {
        try {
            Item item = items.poll(endpoint.timeout().toNanos(), TimeUnit.NANOSECONDS);
            if (item == null) {
                end = Status.DEADLINE_EXCEEDED;
            } else if (item.message() == null) {
                end = item.end();
            } else {
                blob = item.message().getBlob().asReadOnlyByteBuffer();
                call.request(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while receiving the backup");
        }
    }

    private String reason(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "the server sent nothing for " + endpoint.timeout().toMillis() + " ms (--timeout)";
        }
        return CallProblem.lostConnection(failure)
                ? "the connection was lost (" + status.getCode()
                        + "). Check that the server runs, or name another one with --endpoints"
                : status.getCode() + ", " + status.getDescription();
    }

    /** Cancels the call. */
    @Override
    public void close() {
        call.cancel("the backup is no longer needed", null);
    }
}
