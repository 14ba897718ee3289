package io.jangada.bench.others;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.jangada.bench.group.BenchedGroups;
import io.jangada.bench.measure.BenchedNode;
import io.jangada.bench.measure.NodeProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDB;

/**
 * Many groups of SOFAJRaft in one process. As in RheaKV, the store of its makers, the groups share one RPC server, and
 * each has its own log. They also share their timers.
 */
final class JRaftHost {
    /** Above this number of groups, the default buffers and heartbeats of all groups exhaust a small machine. */
    private static final int FEW_GROUPS = 16;

    private static final int ELECTION_TIMEOUT_MILLIS = 5_000;
    private static final int DISRUPTOR_SLOTS = 1_024;
    private static final int RESPONSE_THREADS = 3;
    private static final long WRITE_BUFFER_BYTES = 1 << 20;
    private static final long MANIFEST_BYTES = 64 << 10;

    private JRaftHost() {}

    public static void main(String[] args) throws Exception {
        NodeProgram.run(args, JRaftHost::start);
    }

    private static BenchedNode start(int self, Path folder, List<Integer> ports)
            throws IOException, InterruptedException {
        boolean many = BenchedGroups.count() > FEW_GROUPS;
        if (many) {
            shrinkLogs();
        }
        PeerId id = JRaftNode.peer(ports, self);
        RpcServer server = RaftRpcServerFactory.createAndStartRaftRpcServer(id.getEndpoint());
        return BenchedGroups.start(
                group -> new JRaftNode(
                        "group-" + group, id, folder.resolve("group-" + group), ports, options(many), server),
                server::shutdown);
    }

    /** RocksDB reserves more than 64 MiB of disk for each log by default. */
    private static void shrinkLogs() {
        RocksDB.loadLibrary();
        StorageOptionsFactory.registerRocksDBOptions(
                RocksDBLogStorage.class,
                StorageOptionsFactory.getDefaultRocksDBOptions().setManifestPreallocationSize(MANIFEST_BYTES));
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                RocksDBLogStorage.class,
                StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions().setWriteBufferSize(WRITE_BUFFER_BYTES));
    }

    private static NodeOptions options(boolean many) {
        NodeOptions options = new NodeOptions();
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        if (many) {
            // Each leader sends ten heartbeats in this time.
            options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
            // Each group has its own pool for responses, by default with up to 80 threads.
            options.setRpcProcessorThreadPoolSize(RESPONSE_THREADS);
            options.getRaftOptions().setDisruptorBufferSize(DISRUPTOR_SLOTS);
        }
        return options;
    }
}
