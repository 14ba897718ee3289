package io.jangada.verify.history;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchCreateRequest.FilterType;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchProgressRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import io.jangada.verify.history.Endpoint.Receiver;
import io.jangada.verify.history.Endpoint.WatchOptions;
import java.time.Duration;

/** A watch at a real member, which also requests its progress. Passes the responses to the thread of the clients. */
final class GrpcWatch implements StreamObserver<WatchResponse> {
    private static final long PROGRESS_NANOS = Duration.ofMillis(100).toNanos();

    private final long startRevision;
    private final Receiver receiver;
    private final ClientTime time;
    private boolean ended;

    GrpcWatch(long startRevision, Receiver receiver, ClientTime time) {
        this.startRevision = startRevision;
        this.receiver = receiver;
        this.time = time;
    }

    /** Starts the watch and returns an action that ends it. */
    Runnable begin(Channel channel, WatchOptions options) {
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(GrpcEndpoint.bytes(options.range().start()))
                .setRangeEnd(GrpcEndpoint.bytes(options.range().end()))
                .setStartRevision(startRevision)
                .setPrevKv(options.previous());
        switch (options.filter()) {
            case NONE -> {}
            case NO_PUTS -> create.addFilters(FilterType.NOPUT);
            case NO_DELETIONS -> create.addFilters(FilterType.NODELETE);
        }
        StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).watch(this);
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
        requestProgress(requests);
        return () -> {
            if (!ended) {
                ended = true;
                requests.onError(Status.CANCELLED.asRuntimeException());
            }
        };
    }

    private void requestProgress(StreamObserver<WatchRequest> requests) {
        time.after(PROGRESS_NANOS, () -> {
            if (!ended) {
                requests.onNext(WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
                requestProgress(requests);
            }
        });
    }

    @Override
    public void onNext(WatchResponse response) {
        time.after(0, () -> received(response));
    }

    private void received(WatchResponse response) {
        long revision = response.getHeader().getRevision();
        if (response.getCompactRevision() != 0) {
            receiver.compacted(response.getCompactRevision());
        } else if (response.getCanceled()) {
            throw new IllegalStateException("a member canceled a watch: " + response);
        } else if (response.getCreated()) {
            receiver.created(startRevision == 0 ? revision + 1 : startRevision);
        } else if (response.getEventsCount() == 0) {
            receiver.progress(revision);
        } else {
            receiver.events(
                    response.getEventsList().stream().map(GrpcWatch::event).toList());
        }
    }

    private static WatchEvent event(Event event) {
        return new WatchEvent(
                event.getType() == Event.EventType.DELETE,
                version(event.getKv()),
                event.hasPrevKv() ? version(event.getPrevKv()) : null);
    }

    static KeyValue version(io.jangada.etcd.mvcc.KeyValue kv) {
        return new KeyValue(
                Bytes.wrap(kv.getKey().toByteArray()),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                Bytes.wrap(kv.getValue().toByteArray()),
                kv.getLease());
    }

    @Override
    public void onError(Throwable failure) {
        closed(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        closed(Status.OK);
    }

    private void closed(Status status) {
        time.after(0, () -> {
            if (!ended) {
                ended = true;
                receiver.disconnected(status);
            }
        });
    }
}
