package io.jangada.server.api;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.EventEncoder;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** The Watch service. Each call carries any number of watches. */
final class WatchService {
    private final KeyValueStore store;
    private final Backend backend;
    private final AccessControl access;
    private final EtcdHeaders headers;
    private final Executor storeReads;
    private final OpenStreams streams;
    private final int maxFragmentBytes;
    private final Duration progressInterval;
    private final EventEncoder encoder = new EventEncoder();
    private final Map<EventLoop, CrowdTurns> crowdTurns = new ConcurrentHashMap<>();

    /** The previous result of {@link #encodedHeader}, which the next watch probably needs too. */
    private volatile EncodedHeader recent = new EncodedHeader(-1, -1, Bytes.EMPTY);

    private record EncodedHeader(long revision, long term, Bytes bytes) {}

    WatchService(Backend backend, EtcdHeaders headers, OpenStreams streams) {
        this.backend = backend;
        this.store = backend.store();
        this.access = backend.access();
        this.headers = headers;
        this.storeReads = backend.readPool().parts();
        this.streams = streams;
        this.maxFragmentBytes = backend.limits().maxRequestBytes();
        this.progressInterval = backend.limits().watchProgressInterval();
    }

    ServerServiceDefinition definition() {
        return new ServiceMethods(backend, WatchGrpc.getServiceDescriptor())
                .stream(
                                WatchGrpc.getWatchMethod(),
                                ServerCalls.asyncBidiStreamingCall(
                                        observer -> new WatchStream(this, observer, streams).begin()))
                        .build();
    }

    Backend backend() {
        return backend;
    }

    KeyValueStore store() {
        return store;
    }

    /** Returns the permission of a new watch, or throws an exception if there is none. */
    StandingPermission permissionFor(WatchCreateRequest request, Caller caller) {
        return new StandingPermission(
                access, caller, ClientWatch.startOf(request), ByteStrings.of(request.getRangeEnd()));
    }

    EtcdHeaders headers() {
        return headers;
    }

    /** Returns the header with this revision as a field of a response. Do not modify the array. */
    byte[] encodedHeader(long revision) {
        EncodedHeader known = recent;
        if (known.revision() != revision || known.term() != headers.term()) {
            ResponseHeader header = headers.at(revision);
            byte[] bytes = WatchResponse.newBuilder().setHeader(header).build().toByteArray();
            known = new EncodedHeader(revision, header.getRaftTerm(), Bytes.wrap(bytes));
            recent = known;
        }
        return known.bytes().array();
    }

    CrowdTurns crowdTurns(EventLoop eventLoop) {
        return crowdTurns.computeIfAbsent(eventLoop, CrowdTurns::new);
    }

    EventEncoder encoder() {
        return encoder;
    }

    /** Returns the threads that read earlier changes from the store. */
    Executor storeReads() {
        return storeReads;
    }

    /** Returns the size from which on a response is split, if its client supports that. */
    int maxFragmentBytes() {
        return maxFragmentBytes;
    }

    /** Returns the time after which an idle watch reports its progress, if its client has requested that. */
    Duration progressInterval() {
        return progressInterval;
    }
}
