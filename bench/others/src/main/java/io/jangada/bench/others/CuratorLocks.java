package io.jangada.bench.others;

import static java.util.Objects.requireNonNull;

import io.jangada.bench.locks.LockProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/**
 * The servers of ZooKeeper, which sync each write by default, and a client with Curator's {@code InterProcessMutex}.
 */
public final class CuratorLocks extends LockProgram {
    private @Nullable CuratorFramework client;

    public static void main(String[] args) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        new CuratorLocks().run(args);
    }

    @Override
    protected void serve(int number, Path folder, List<Integer> ports) throws Exception {
        Files.writeString(Files.createDirectories(folder).resolve("myid"), Integer.toString(number));
        Properties settings = new Properties();
        settings.setProperty("dataDir", folder.toString());
        settings.setProperty("clientPortAddress", "127.0.0.1");
        settings.setProperty("clientPort", ports.get(number - 1).toString());
        settings.setProperty("initLimit", "10");
        settings.setProperty("syncLimit", "5");
        for (int id = 1; id <= 3; id++) {
            settings.setProperty("server." + id, "127.0.0.1:" + ports.get(id + 2) + ":" + ports.get(id + 5));
        }
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(settings);
        new Thread(() -> {
                    try {
                        new QuorumPeerMain().runFromConfig(config);
                    } catch (Exception e) {
                        throw new IllegalStateException("ZooKeeper has stopped", e);
                    }
                })
                .start();
    }

    @Override
    protected void connect(List<String> addresses) {
        client = CuratorFrameworkFactory.newClient(String.join(",", addresses), new ExponentialBackoffRetry(200, 8));
        client.start();
    }

    @Override
    protected Mutex mutex(String name) {
        InterProcessMutex mutex = new InterProcessMutex(requireNonNull(client), "/locks/" + name);
        return () -> {
            mutex.acquire();
            mutex.release();
        };
    }
}
