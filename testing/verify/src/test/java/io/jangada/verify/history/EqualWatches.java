package io.jangada.verify.history;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Equal watches on one stream, more than a server delivers in one turn. All must receive the same number of events. The
 * client requests no progress, because a request would continue a delivery that has stalled.
 */
final class EqualWatches implements StreamObserver<WatchResponse> {
    private static final int WATCHES = 300;

    private final long[] events = new long[WATCHES];
    private boolean ended;
    private BooleanSupplier serverRuns = () -> false;

    /** @param serverRuns is needed because a simulated connection does not report the end of its server */
    void start(Channel channel, long startRevision, BooleanSupplier serverRuns) {
        this.serverRuns = serverRuns;
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(GrpcEndpoint.bytes(WatchedRange.ALL.start()))
                .setRangeEnd(GrpcEndpoint.bytes(WatchedRange.ALL.end()))
                .setStartRevision(startRevision);
        WatchRequest request =
                WatchRequest.newBuilder().setCreateRequest(create).build();
        StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).watch(this);
        for (int i = 0; i < WATCHES; i++) {
            requests.onNext(request);
        }
    }

    /** Returns why the run must continue; empty if no watch lags behind another one. */
    String reasonToWait() {
        long most = Arrays.stream(events).max().orElseThrow();
        long late = Arrays.stream(events).filter(count -> count < most).count();
        boolean waits = late > 0 && !ended && serverRuns.getAsBoolean();
        return waits ? late + " equal watches of one stream have not received " + most + " events" : "";
    }

    @Override
    public void onNext(WatchResponse response) {
        if (response.getCanceled()) {
            ended = true;
        } else {
            events[Math.toIntExact(response.getWatchId())] += response.getEventsCount();
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
    }

    @Override
    public void onCompleted() {
        ended = true;
    }
}
