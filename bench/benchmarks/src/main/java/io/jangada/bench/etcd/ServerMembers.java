package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An {@link EtcdCluster} with default settings, whose clients use one key. */
public final class ServerMembers implements Members {
    private final EtcdCluster cluster;

    public ServerMembers(ServerProgram program, Path folder, Duration roundTrip) throws IOException {
        cluster = EtcdCluster.start(program.command(ServerProgram.QUOTA_BYTES), COUNT, folder, roundTrip);
    }

    @Override
    public int leader() throws IOException {
        cluster.client().findLeader();
        return cluster.client().leaderIndex();
    }

    @Override
    public boolean call(int member, Members.Request request, Duration timeout) {
        GrpcConnection server = cluster.client().member(member);
        ByteString key = EtcdClient.key(0);
        CompletableFuture<?> response = request == Members.Request.READ
                ? server.call(EtcdRequest.RANGE_PATH, EtcdRequest.range(key))
                : server.call(EtcdRequest.PUT_PATH, EtcdRequest.put(key, EtcdClient.randomValue(Load.SMALL)));
        return response.handle((_, failure) -> failure == null)
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    @Override
    public ProcessHandle process(int member) {
        return cluster.process(member);
    }

    @Override
    public void stop(int member) {
        process(member).destroy();
        process(member).onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Override
    public void restart(int member) throws IOException {
        cluster.restart(member);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
