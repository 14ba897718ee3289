package io.jangada.bench.group;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.TxnRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** A client that sends its load to the leader of a cluster. Thread-safe. */
final class EtcdClient implements AutoCloseable {
    private static final int KEYS = 100_000;
    private static final int PUTS_IN_A_TRANSACTION = 100;

    /** The source of all values. Equal values would favor a server that compresses its files. */
    private static final ByteString NOISE = ByteString.copyFrom(Latencies.command(4 << 20));

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<KVGrpc.KVStub> members = new ArrayList<>();
    private final AtomicLong writtenBytes = new AtomicLong();
    private volatile int leader;

    /** Connects to the members that listen on these ports of 127.0.0.1. */
    EtcdClient(List<Integer> ports) {
        for (int port : ports) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    // The client shares the cores with the servers, so it avoids all optional work.
                    .directExecutor()
                    .disableRetry()
                    .build();
            channels.add(channel);
            members.add(KVGrpc.newStub(channel).withWaitForReady());
        }
    }

    /** Sends a request for a random key. */
    CompletableFuture<?> send(EtcdRequest request, int bytes) {
        if (request.writes()) {
            writtenBytes.addAndGet(bytes);
        }
        return request.send(members.get(leader), key(ThreadLocalRandom.current().nextInt(KEYS)), randomValue(bytes));
    }

    private static ByteString randomValue(int bytes) {
        int from = ThreadLocalRandom.current().nextInt(NOISE.size() - bytes);
        return NOISE.substring(from, from + bytes);
    }

    /** Sends the next requests to the current leader. */
    void findLeader() {
        for (int member = 0; member < channels.size(); member++) {
            StatusResponse status = EtcdRequest.answer(
                            MaintenanceGrpc.newStub(channels.get(member))::status, StatusRequest.getDefaultInstance())
                    .join();
            if (status.getLeader() == status.getHeader().getMemberId()) {
                leader = member;
            }
        }
    }

    /** Returns the size of all values that were sent. */
    long writtenBytes() {
        return writtenBytes.get();
    }

    /** Returns whether all members answer a linearizable read. */
    boolean isReady() {
        try {
            readAll();
            return true;
        } catch (CompletionException e) {
            return false;
        }
    }

    /** Creates all keys. */
    void createKeys(int bytes) {
        for (int from = 0; from < KEYS; from += PUTS_IN_A_TRANSACTION) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int number = from; number < from + PUTS_IN_A_TRANSACTION; number++) {
                puts.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdRequest.put(key(number), randomValue(bytes))));
            }
            EtcdRequest.answer(members.get(0)::txn, puts.build()).join();
        }
    }

    /**
     * Compares the data of all members at the newest revision.
     *
     * @throws IOException if it differs
     */
    void requireEqualMembers() throws IOException {
        PutResponse last = EtcdRequest.answer(members.get(0)::put, EtcdRequest.put(key(0), ByteString.EMPTY))
                .join();
        // After this, each member has applied the last put.
        readAll();
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(last.getHeader().getRevision())
                .build();
        List<Integer> hashes = channels.stream()
                .map(channel -> EtcdRequest.answer(MaintenanceGrpc.newStub(channel)::hashKV, request)
                        .join()
                        .getHash())
                .toList();
        if (hashes.stream().distinct().count() != 1) {
            throw new IOException("the members differ: their hashes are " + hashes);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private void readAll() {
        RangeRequest request = RangeRequest.newBuilder().setKey(key(0)).build();
        for (KVGrpc.KVStub member : members) {
            EtcdRequest.answer(member::range, request).join();
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("bench/" + number);
    }
}
