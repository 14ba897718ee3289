package io.jangada.verify.golden;

import io.grpc.Channel;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.verify.process.KvTarget;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.TreeRemoval;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The members of a target, with their gRPC channels and their folder. */
final class GrpcMembers implements AutoCloseable {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(60);

    private final KvTarget target;
    private final Path folder;
    private final MemberChannels channels;
    private final AtomicInteger turn = new AtomicInteger();

    GrpcMembers(KvTarget target, Path folder) {
        this.target = target;
        this.folder = folder;
        this.channels = new MemberChannels(target.endpoints());
    }

    int size() {
        return channels.size();
    }

    /** Returns a client for the next member in turn. */
    KVGrpc.KVBlockingStub next() {
        return member(Math.floorMod(turn.getAndIncrement(), channels.size()));
    }

    /** Returns the channel to the next member in turn. */
    Channel nextChannel() {
        return channels.channel(Math.floorMod(turn.getAndIncrement(), channels.size()));
    }

    /** Returns the client addresses of the members, as {@code host:port}. */
    List<String> endpoints() {
        return target.endpoints();
    }

    KVGrpc.KVBlockingStub member(int number) {
        return channels.kv(number, CALL_LIMIT);
    }

    /** Returns the version of etcd that the target reports. */
    String version() {
        return channels.status(0, CALL_LIMIT).getVersion();
    }

    @Override
    public void close() {
        channels.close();
        target.close();
        TreeRemoval.remove(folder);
    }
}
