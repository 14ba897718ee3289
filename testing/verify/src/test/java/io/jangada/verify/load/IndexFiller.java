package io.jangada.verify.load;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.verify.process.MemberChannels;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** One client that writes keys below {@code k} in some shapes, until the cluster reports that it is full. */
record IndexFiller(MemberChannels channels, List<Integer> members, List<Shape> shapes, Random random) {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int OPERATIONS = 128;
    private static final int LARGEST_BYTES = 1_400_000;

    enum Shape {
        SHORT_KEYS,
        LONG_KEYS,
        VERSIONS,
        DELETIONS,
        LEASES,
        LARGE_VALUES,
        LISTS
    }

    void run() {
        for (int step = 0; !Thread.currentThread().isInterrupted(); step++) {
            try {
                // Some shapes add little or no live data, so each client ends with short keys.
                Shape shape = shapes.get(random.nextInt(shapes.size()));
                boolean slow = shape == Shape.LARGE_VALUES || shape == Shape.LISTS;
                boolean history = shape == Shape.VERSIONS || shape == Shape.DELETIONS;
                boolean enough = (slow && step > 12) || (history && step > 200);
                write(enough ? Shape.SHORT_KEYS : shape, members.get(random.nextInt(members.size())));
            } catch (StatusRuntimeException e) {
                // Other errors are those of elections and of limits, after which clients continue.
                if ("etcdserver: mvcc: database space exceeded"
                        .equals(e.getStatus().getDescription())) {
                    return;
                }
            }
        }
    }

    private void write(Shape shape, int member) {
        KVGrpc.KVBlockingStub kv = channels.kv(member, LIMIT).withMaxInboundMessageSize(Integer.MAX_VALUE);
        ByteString prefix = key(4);
        Object _ = switch (shape) {
            case SHORT_KEYS -> kv.txn(puts(prefix, 0));
            case LONG_KEYS -> kv.put(put(key((int) Math.pow(LARGEST_BYTES, 0.5 + random.nextDouble() / 2)), 0));
            case VERSIONS -> kv.txn(puts(ByteString.copyFromUtf8("k"), 0));
            case DELETIONS -> {
                long revision = kv.txn(puts(prefix, 0)).getHeader().getRevision();
                yield revision
                        + kv.deleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(prefix)
                                        .setRangeEnd(prefix.concat(ByteString.copyFrom(new byte[] {-1})))
                                        .build())
                                .getDeleted();
            }
            case LEASES -> kv.txn(puts(prefix, grant(member)));
            case LARGE_VALUES ->
                kv.put(put(prefix, 0).toBuilder()
                        .setValue(key(random.nextInt(LARGEST_BYTES)))
                        .build());
            case LISTS ->
                kv.range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .setKeysOnly(true)
                        .build());
        };
    }

    private long grant(int member) {
        return LeaseGrpc.newBlockingStub(channels.channel(member))
                .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();
    }

    private ByteString key(int randomBytes) {
        byte[] key = new byte[1 + randomBytes];
        random.nextBytes(key);
        key[0] = 'k';
        return ByteString.copyFrom(key);
    }

    private static PutRequest put(ByteString key, long lease) {
        return PutRequest.newBuilder().setKey(key).setLease(lease).build();
    }

    private static TxnRequest puts(ByteString prefix, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int number = 0; number < OPERATIONS; number++) {
            ByteString key = prefix.concat(ByteString.copyFrom(new byte[] {(byte) number}));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key, lease)));
        }
        return txn.build();
    }
}
