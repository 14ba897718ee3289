package io.jangada.server.api;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.CampaignResponse;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.election.LeaderKey;
import io.jangada.etcd.election.LeaderRequest;
import io.jangada.etcd.election.LeaderResponse;
import io.jangada.etcd.election.ProclaimRequest;
import io.jangada.etcd.election.ProclaimResponse;
import io.jangada.etcd.election.ResignRequest;
import io.jangada.etcd.election.ResignResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.server.api.WaitingLine.Place;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.ClientStream;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.api.message.ResponseEncoder;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The Election service: clients elect one of them, whose leadership ends with its lease. */
final class ElectionService {
    // Clients compare these texts, and the code UNKNOWN, which etcd sends.
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER_KEY = Status.UNKNOWN.withDescription("\"leader\" field must be provided");
    private static final Status NO_LEASE = Status.UNKNOWN.withDescription(KvError.LEASE_NOT_FOUND.text());

    private final KeyValueStore store;
    private final AccessControl access;
    private final Rebuild rebuild;
    private final EtcdHeaders headers;
    private final WaitingLine line;
    private final WaitingClients waiting;
    private final StoreReads responses;
    private final OpenStreams streams;

    ElectionService(Backend backend, EtcdHeaders headers, WaitingClients waiting, OpenStreams streams) {
        this.store = backend.store();
        this.access = backend.access();
        this.rebuild = backend.rebuild();
        this.headers = headers;
        this.line = waiting.line();
        this.waiting = waiting;
        this.responses = new StoreReads(backend.readPool());
        this.streams = streams;
    }

    ServerServiceDefinition definition(Backend backend) {
        return new ServiceMethods(backend, ElectionGrpc.getServiceDescriptor())
                        .waiting(ElectionGrpc.getCampaignMethod(), "campaign", this::campaign)
                        .unary(ElectionGrpc.getProclaimMethod(), "proclaim", this::proclaim)
                        .unary(ElectionGrpc.getResignMethod(), "resign", this::resign)
                        .unary(ElectionGrpc.getLeaderMethod(), "leader", this::leader)
                        .stream(ElectionGrpc.getObserveMethod(), ServerCalls.asyncServerStreamingCall(this::observe))
                        .build();
    }

    void campaign(CampaignRequest request, UnaryCall<CampaignResponse> call) {
        Bytes name = ByteStrings.of(request.getName());
        call.replyAfter(
                withCodesOfEtcd(waiting.enter(name, request.getLease(), ByteStrings.of(request.getValue()), call)),
                place -> CampaignResponse.newBuilder()
                        .setHeader(headers.at(store.revision()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(ByteStrings.of(place.key()))
                                .setRev(place.createdAt())
                                .setLease(place.lease()))
                        .build());
    }

    void proclaim(ProclaimRequest request, UnaryCall<ProclaimResponse> call) {
        call.replyAfter(
                withCodesOfEtcd(line.replace(place(request.getLeader()), ByteStrings.of(request.getValue()), call)),
                replaced -> {
                    if (!replaced) {
                        throw new ExplainedException(NOT_LEADER);
                    }
                    return ProclaimResponse.newBuilder()
                            .setHeader(headers.at(store.revision()))
                            .build();
                });
    }

    void resign(ResignRequest request, UnaryCall<ResignResponse> call) {
        call.replyAfter(
                line.leave(placeWithLease(request.getLeader()), call.caller(), call.eventLoop()),
                left -> ResignResponse.newBuilder()
                        .setHeader(headers.at(store.revision()))
                        .build());
    }

    private static <T> CompletableFuture<T> withCodesOfEtcd(CompletableFuture<T> outcome) {
        return outcome.exceptionallyCompose(failure -> {
            boolean noLease = GrpcErrors.causeOf(failure) instanceof KvException refused
                    && refused.error() == KvError.LEASE_NOT_FOUND;
            return CompletableFuture.failedFuture(noLease ? new ExplainedException(NO_LEASE) : failure);
        });
    }

    private static Place place(LeaderKey leader) {
        if (leader.getKey().isEmpty()) {
            throw new ExplainedException(NO_LEADER_KEY);
        }
        Bytes prefix = WaitingLine.prefix(ByteStrings.of(leader.getName()));
        if (!leader.getName().isEmpty() && !leader.getKey().startsWith(ByteStrings.of(prefix))) {
            throw mismatchOf("name");
        }
        return new Place(prefix, ByteStrings.of(leader.getKey()), leader.getLease(), leader.getRev(), leader.getRev());
    }

    /** Returns the place to leave. Its key ends with its lease. */
    private static Place placeWithLease(LeaderKey leader) {
        Place place = place(leader);
        if (place.lease() != 0 && !leader.getKey().endsWith(ByteString.copyFromUtf8(Long.toHexString(place.lease())))) {
            throw mismatchOf("lease");
        }
        return place;
    }

    private static ExplainedException mismatchOf(String field) {
        return new ExplainedException(Status.INVALID_ARGUMENT.withDescription("election: leader." + field
                + " does not match leader.key. Send the leader that Campaign has returned"));
    }

    void leader(LeaderRequest request, UnaryCall<LeaderResponse> call) {
        Bytes prefix = WaitingLine.prefix(ByteStrings.of(request.getName()));
        Function<LongConsumer, LeaderResponse> query = meter -> {
            KeyValue first = access.read(call.caller(), all(prefix), () -> line.first(prefix, meter));
            if (first == null) {
                throw new ExplainedException(NO_LEADER);
            }
            return response(first);
        };
        call.whenCurrent(() -> responses.send(call, query));
    }

    private static RangeRequest all(Bytes prefix) {
        return RangeRequest.of(prefix, WaitingLine.endOf(prefix));
    }

    private LeaderResponse response(KeyValue leader) {
        return LeaderResponse.newBuilder()
                .setHeader(headers.at(store.revision()))
                .setKv(ResponseEncoder.keyValue(leader))
                .build();
    }

    void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        Bytes prefix = WaitingLine.prefix(ByteStrings.of(request.getName()));
        StandingPermission permission;
        try {
            permission = new StandingPermission(access, Caller.current(), prefix, WaitingLine.endOf(prefix));
        } catch (KvException | ServerException e) {
            observer.onError(new StatusRuntimeException(GrpcErrors.statusOf("observe", e)));
            return;
        }
        Observation observation = new Observation(observer, prefix, permission);
        observation.open();
        observation.ready();
    }

    /** Sends each new leader, and each new value of the leader, to one client. A slow client gets only the newest. */
    private final class Observation extends ClientStream<LeaderResponse> {
        private static final long SKIPPED_BYTES = 1 << 20;

        private final Bytes prefix;
        private final StandingPermission permission;
        private volatile Watch changes;
        /** True if the leader may have changed since the last read. */
        private boolean changed = true;

        private boolean reading;
        /** The last reported leader. Its value is not kept, because it can be large. */
        private Bytes sentKey = Bytes.EMPTY;

        private long sentRevision;

        Observation(StreamObserver<LeaderResponse> observer, Bytes prefix, StandingPermission permission) {
            super(observer, streams);
            this.prefix = prefix;
            this.permission = permission;
            this.changes = watch();
        }

        private Watch watch() {
            return store.watches().open(prefix, WaitingLine.endOf(prefix), 0, false, () -> inOrder(this::changed));
        }

        private void changed() {
            changed = true;
            ready();
        }

        /** Reads the leader on another thread. One read at a time keeps the responses in order. */
        @Override
        public void ready() {
            if (!changed || reading || !isReadyWith(rebuild)) {
                return;
            }
            changed = false;
            reading = true;
            charge().withWork(READ_BYTES, () -> {
                try {
                    readOn(line.threadsFor(prefix), this::read);
                } catch (RuntimeException e) {
                    fail(e);
                }
            });
        }

        private void read() {
            skipChanges();
            KeyValue first = line.first(prefix, _ -> {});
            inOrder(() -> report(first));
        }

        /** Moves the watch to the newest state, which is all that matters. */
        private void skipChanges() {
            WatchBatch batch = changes.poll(SKIPPED_BYTES);
            while (!batch.events().isEmpty() || batch.compactRevision() != 0) {
                if (batch.compactRevision() != 0) {
                    // The watch has ended.
                    changes = watch();
                }
                batch = changes.poll(SKIPPED_BYTES);
            }
        }

        private void report(@Nullable KeyValue first) {
            reading = false;
            if (hasEnded()) {
                // The watch may be newer than the end of the stream.
                changes.close();
            }
            if (first != null
                    && (first.modRevision() != sentRevision || !first.key().equals(sentKey))) {
                try {
                    permission.check();
                } catch (KvException e) {
                    fail(e);
                    return;
                }
                charge().add(Use.LASTING, -sentKey.length());
                sentKey = first.key();
                sentRevision = first.modRevision();
                if (!charge().tryAdd(Use.LASTING, sentKey.length())) {
                    fail(new ServerException(Limit.LASTING_MEMORY));
                }
                send(response(first));
            }
            charge().add(Use.WORK, -READ_BYTES);
            ready();
        }

        @Override
        public void close() {
            changes.close();
        }
    }
}
