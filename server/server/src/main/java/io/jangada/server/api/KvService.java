package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RangeStreamResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.DeferredResponses;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.RequestRules;
import io.jangada.kv.TxnRequests;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.StreamedRange.Framing;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.RequestDecoder;
import io.jangada.server.api.message.ResponseEncoder;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.measure.CallStage;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The KV service. Writes are proposed to the log. Reads use this node's store once it is recent enough.
 *
 * <p>Handlers run on event loops and never block. Single keys are read on the event loop, ranges on other threads.
 */
final class KvService {
    private static final int MAX_KEYS_ON_EVENT_LOOP = 8;

    /**
     * The limit for compares, reads and deletions of ranges in a transaction. Nesting would permit over 100,000, which
     * no deadline can interrupt. A higher {@code max-txn-ops} raises it.
     */
    private static final int MAX_SCANS = 1_000;

    /** The same limit applies to the values that a write compares on every member. A range counts as this many. */
    private static final int RANGE_VALUES = 50;

    private final KeyValueStore store;
    private final EtcdHeaders headers;
    private final ResponseEncoder encoder;
    private final StoreReads reads;
    private final AccessControl access;
    private final ServerLimits limits;
    private final Commands commands;

    KvService(Backend backend, Commands commands, EtcdHeaders headers) {
        this.store = backend.store();
        this.headers = headers;
        this.encoder = new ResponseEncoder(headers);
        this.reads = new StoreReads(backend.readPool());
        this.access = backend.access();
        this.limits = backend.limits();
        this.commands = commands;
    }

    ServerServiceDefinition definition(Backend backend) {
        return new ServiceMethods(backend, KVGrpc.getServiceDescriptor())
                .unary(KVGrpc.getPutMethod(), "put", this::put)
                .unary(KVGrpc.getDeleteRangeMethod(), "delete", this::deleteRange)
                .unary(KVGrpc.getCompactMethod(), "compact", this::compact)
                .unary(KVGrpc.getRangeMethod(), "range", this::range)
                .unary(KVGrpc.getRangeStreamMethod(), "range stream", this::rangeStream)
                .unary(KVGrpc.getTxnMethod(), "txn", this::txn)
                .build();
    }

    void put(PutRequest request, UnaryCall<PutResponse> call) {
        write(call, RequestDecoder.put(request), encoder::put);
    }

    void deleteRange(DeleteRangeRequest request, UnaryCall<DeleteRangeResponse> call) {
        write(call, RequestDecoder.deleteRange(request), encoder::deleteRange);
    }

    void compact(CompactionRequest request, UnaryCall<CompactionResponse> call) {
        CompactRequest compact = RequestDecoder.compact(request);
        CompletableFuture<KvResponse> done = propose(call, compact);
        if (compact.physical()) {
            done = done.thenCompose(logical -> logical instanceof KvResponse.Refused
                    ? CompletableFuture.completedFuture(logical)
                    : store.physicalCompaction(compact.revision()).thenApply(_ -> logical));
        }
        replyAfter(call, done, encoder::compact);
    }

    void range(RangeRequest request, UnaryCall<RangeResponse> call) {
        io.jangada.kv.model.RangeRequest range = RequestDecoder.range(request);
        call.concerns(range);
        RequestRules.check(range);
        Function<LongConsumer, RangeResponse> query = query(call, range);
        if (range.rangeEnd().isEmpty()) {
            read(call, range.serializable(), () -> call.onEventLoop(() -> reads.sendNow(call, query)));
        } else if (range.isInKeyOrder() && call.canStream()) {
            read(
                    call,
                    range.serializable(),
                    () -> reads.sendRange(
                            call, query, Framing.ONE_MESSAGE, range, part -> openScan(call, part), headers));
        } else {
            read(call, range.serializable(), () -> reads.send(call, query));
        }
    }

    /** Sends a small range as one message, and a large one in parts. All parts show the same revision. */
    void rangeStream(RangeRequest request, UnaryCall<RangeStreamResponse> call) {
        io.jangada.kv.model.RangeRequest range = RequestDecoder.range(request);
        call.concerns(range);
        RequestRules.check(range);
        if (!range.isInKeyOrder()) {
            throw notInStreams("custom sort orders");
        }
        if (hasRevisionFilter(request)) {
            throw notInStreams("revision filters");
        }
        Function<LongConsumer, RangeStreamResponse> query = query(call, range)
                .andThen(whole ->
                        RangeStreamResponse.newBuilder().setRangeResponse(whole).build());
        read(
                call,
                range.serializable(),
                () -> reads.sendRange(
                        call, query, Framing.MESSAGE_PER_PART, range, part -> openScan(call, part), headers));
    }

    private static boolean hasRevisionFilter(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    /** Returns etcd's error, after which clients use Range. */
    private static ExplainedException notInStreams(String feature) {
        return new ExplainedException(Status.UNIMPLEMENTED.withDescription("RangeStream does not support " + feature));
    }

    private Function<LongConsumer, RangeResponse> query(UnaryCall<?> call, io.jangada.kv.model.RangeRequest range) {
        return meter -> access.read(call.caller(), range, () -> encoder.range(store.range(range, meter)));
    }

    void txn(TxnRequest request, UnaryCall<TxnResponse> call) {
        io.jangada.kv.model.TxnRequest txn = RequestDecoder.txn(request);
        boolean readOnly = TxnRequests.isReadOnly(txn);
        int cost = Math.max(TxnRequests.scans(txn), readOnly ? 0 : TxnRequests.comparedValues(txn, RANGE_VALUES));
        if (cost > Math.max(MAX_SCANS, limits.maxTxnOps())) {
            throw new KvException(KvError.TOO_MANY_OPS);
        }
        if (readOnly) {
            call.concerns(txn);
            RequestRules.check(txn, limits.maxTxnOps());
            read(
                    call,
                    TxnRequests.isSerializable(txn),
                    () -> reads.send(
                            call,
                            meter ->
                                    access.read(call.caller(), txn, () -> encoder.txn(store.readOnlyTxn(txn, meter)))));
        } else {
            write(call, txn, encoder::txn);
        }
    }

    /** Opens a range and then checks the permission, so that it also covers the newest data. */
    private RangeScan openScan(UnaryCall<?> call, io.jangada.kv.model.RangeRequest range) {
        RangeScan scan = store.scan(range);
        try {
            access.require(call.caller(), range);
            return scan;
        } catch (KvException | ServerException e) {
            scan.close();
            throw e;
        }
    }

    /** Proposes a write. The data of its response is read after the command is applied. */
    private <T extends MessageLite> void write(UnaryCall<T> call, KvRequest request, Function<KvResponse, T> encode) {
        RequestRules.check(request, limits.maxTxnOps());
        if (!DeferredResponses.mayHaveData(request)) {
            replyAfter(call, propose(call, request), encode);
            return;
        }
        DeferredResponses.Hold hold = store.responses().hold();
        call.whenEnded(hold::close);
        call.after(
                propose(call, request),
                outline -> call.onEventLoop(() -> complete(call, hold, request, Commands.accepted(outline), encode)));
    }

    private <T extends MessageLite> void complete(
            UnaryCall<T> call,
            DeferredResponses.Hold hold,
            KvRequest request,
            KvResponse outline,
            Function<KvResponse, T> encode) {
        if (changes(outline)) {
            call.applied(outline.revision());
        }
        long keys = DeferredResponses.keysToRead(request, outline);
        Function<LongConsumer, T> query = meter -> encode.apply(hold.complete(request, outline, meter));
        if (keys == 0) {
            call.reply(() -> encode.apply(outline));
        } else if (keys <= MAX_KEYS_ON_EVENT_LOOP) {
            reads.sendNow(call, query);
        } else {
            reads.send(call, query);
        }
    }

    /** Returns whether the request with this response has changed a key. */
    private static boolean changes(KvResponse response) {
        if (response instanceof KvResponse.Txn txn) {
            for (KvResponse step : txn.responses()) {
                if (changes(step)) {
                    return true;
                }
            }
        }
        return response instanceof KvResponse.Put
                || (response instanceof KvResponse.DeleteRange delete && delete.deleted() > 0);
    }

    private CompletableFuture<KvResponse> propose(UnaryCall<?> call, KvRequest request) {
        call.concerns(request);
        call.enter(CallStage.COMMIT);
        return commands.submit(access.authorized(call.caller(), request), call.deadlineNanos(), call.eventLoop());
    }

    private static <T extends MessageLite> void replyAfter(
            UnaryCall<T> call, CompletableFuture<KvResponse> done, Function<KvResponse, T> encode) {
        call.after(done, answer -> {
            call.executed();
            call.reply(() -> encode.apply(Commands.accepted(answer)));
        });
    }

    /** Runs a read when the store is recent enough. */
    private void read(UnaryCall<?> call, boolean serializable, Runnable here) {
        if (serializable) {
            here.run();
        } else {
            call.whenCurrent(here);
        }
    }
}
