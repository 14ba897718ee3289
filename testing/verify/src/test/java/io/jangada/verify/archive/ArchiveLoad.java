package io.jangada.verify.archive;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;

/** Clients that put and delete keys, and record when each revision was acknowledged. */
final class ArchiveLoad implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The time of each acknowledged revision, in milliseconds since 1970. */
    final NavigableMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

    /** The same times for each member alone. A follower can answer before the leader has applied the write. */
    final List<NavigableMap<Long, Long>> acknowledgedBy = new ArrayList<>();

    private final MemberChannels channels;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    ArchiveLoad(MemberChannels channels) {
        this.channels = channels;
        for (int member = 0; member < channels.size(); member++) {
            int target = member;
            acknowledgedBy.add(new ConcurrentSkipListMap<>());
            threads.add(new Thread(() -> write(target), "archive-load"));
        }
        threads.forEach(Thread::start);
    }

    private void write(int member) {
        Random random = new Random(member);
        while (!stopped) {
            KVGrpc.KVBlockingStub kv = channels.kv(member, Duration.ofSeconds(2));
            ByteString key = ByteString.copyFromUtf8("key" + random.nextInt(100));
            try {
                long revision = random.nextInt(8) == 0
                        ? kv.deleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(key)
                                        .build())
                                .getHeader()
                                .getRevision()
                        : kv.put(PutRequest.newBuilder()
                                        .setKey(key)
                                        .setValue(ByteString.copyFromUtf8("value" + random.nextLong()))
                                        .build())
                                .getHeader()
                                .getRevision();
                acknowledged.putIfAbsent(revision, System.currentTimeMillis());
                acknowledgedBy.get(member).putIfAbsent(revision, System.currentTimeMillis());
                LockSupport.parkNanos(25_000_000);
            } catch (StatusRuntimeException e) {
                LockSupport.parkNanos(100_000_000);
                channels.connectAgain(member);
            }
        }
    }

    /** Waits for further writes, and returns the newest revision. */
    long awaitProgress() {
        int goal = acknowledged.size() + 150;
        Waiting.until("acknowledged writes", LIMIT, () -> acknowledged.size() >= goal, () -> "");
        return acknowledged.lastKey();
    }

    @Override
    public void close() {
        stopped = true;
        Waiting.until("the end of the load", LIMIT, () -> threads.stream().noneMatch(Thread::isAlive), () -> "");
    }
}
