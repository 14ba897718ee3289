package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.bench.measure.Load;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.HashKVResponse;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client that sends its load to the leader of a cluster. Thread-safe. */
public final class EtcdClient implements AutoCloseable {
    public static final int KEYS = 100_000;

    private static final int PUTS_IN_A_TRANSACTION = 100;

    /** The source of all values. Equal values would favor a server that compresses its files. */
    private static final ByteString NOISE = ByteString.copyFrom(Load.randomBytes(4 << 20));

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Integer> ports;
    private final List<GrpcConnection> members = new CopyOnWriteArrayList<>();
    private final Compactions compactions = new Compactions(this::leader);
    private volatile int leader;

    /** Connects to the members that listen on these ports of 127.0.0.1. */
    public EtcdClient(List<Integer> ports) {
        this.ports = ports;
        ports.forEach(port -> members.add(new GrpcConnection(thread.next(), port)));
    }

    /** Counts a written value. After enough of them, the client compacts the history. */
    public void countWrite(int bytes) {
        compactions.countWrite(bytes, Compactions.NO_WATCH);
    }

    /** Opens another connection on the thread of this client. It closes with the client at the latest. */
    public GrpcConnection connect(int port, @Nullable SslHandler tls, @Nullable String token) {
        return new GrpcConnection(thread.next(), port, tls, token);
    }

    GrpcConnection member(int member) {
        return members.get(member);
    }

    public GrpcConnection leader() {
        return members.get(leader);
    }

    /** Returns the position of the leader among the ports. */
    public int leaderIndex() {
        return leader;
    }

    Compactions compactions() {
        return compactions;
    }

    /** Waits for the last compaction and for the followers, so that their work does not count for the next load. */
    public void settle() throws IOException {
        compactions.await();
        readAll();
        findLeader();
    }

    /** Returns the size of the store, as the leader reports it. */
    long storeBytes() throws IOException {
        return status(leader).getDbSize();
    }

    public static ByteString randomValue(int bytes) {
        int from = ThreadLocalRandom.current().nextInt(NOISE.size() - bytes);
        return NOISE.substring(from, from + bytes);
    }

    /** Sends the next requests to the current leader. */
    void findLeader() throws IOException {
        for (int member = 0; member < members.size(); member++) {
            StatusResponse status = status(member);
            if (status.getLeader() == status.getHeader().getMemberId()) {
                leader = member;
            }
        }
    }

    /** Reconnects if necessary, and returns whether all members answer a linearizable read. */
    boolean isReady() {
        for (int member = 0; member < members.size(); member++) {
            if (!members.get(member).isOpen()) {
                members.set(member, new GrpcConnection(thread.next(), ports.get(member)));
            }
        }
        try {
            readAll();
            return true;
        } catch (CompletionException e) {
            return false;
        }
    }

    /** Creates all keys. */
    void createKeys(int bytes) {
        createKeys(KEYS, bytes);
    }

    /** Creates the first keys, whose count must be a multiple of 100. */
    public void createKeys(int count, int bytes) {
        for (int from = 0; from < count; from += PUTS_IN_A_TRANSACTION) {
            TxnRequest.Builder puts = TxnRequest.newBuilder();
            for (int number = from; number < from + PUTS_IN_A_TRANSACTION; number++) {
                puts.addSuccess(RequestOp.newBuilder().setRequestPut(EtcdRequest.put(key(number), randomValue(bytes))));
            }
            members.get(0).call(EtcdRequest.TXN_PATH, puts.build()).join();
        }
    }

    /**
     * Compares the data of all members at the newest revision.
     *
     * @throws IOException if it differs
     */
    void requireEqualMembers() throws IOException {
        compactions.await();
        PutResponse last = PutResponse.parseFrom(members.get(0)
                .call(EtcdRequest.PUT_PATH, EtcdRequest.put(key(0), ByteString.EMPTY))
                .join());
        // After this, each member has applied the last put.
        readAll();
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(last.getHeader().getRevision())
                .build();
        List<CompletableFuture<byte[]>> responses = members.stream()
                .map(member -> member.call("/etcdserverpb.Maintenance/HashKV", request))
                .toList();
        List<Integer> hashes = new ArrayList<>();
        for (CompletableFuture<byte[]> response : responses) {
            hashes.add(HashKVResponse.parseFrom(response.join()).getHash());
        }
        if (hashes.stream().distinct().count() != 1) {
            throw new IOException("the members differ: their hashes are " + hashes);
        }
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    StatusResponse status(int member) throws IOException {
        return StatusResponse.parseFrom(members.get(member)
                .call("/etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance())
                .join());
    }

    private void readAll() {
        RangeRequest request = RangeRequest.newBuilder().setKey(key(0)).build();
        for (GrpcConnection member : members) {
            member.call(EtcdRequest.RANGE_PATH, request).join();
        }
    }

    public static ByteString key(int number) {
        return ByteString.copyFromUtf8("bench/" + number);
    }
}
