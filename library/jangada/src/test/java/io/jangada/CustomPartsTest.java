package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The builder uses custom stores, transports and executors, and closes the parts that it has opened. */
@Timeout(120)
class CustomPartsTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final LogOptions SMALL = LogOptions.DEFAULT.withSegmentBytes(64 << 10);

    private final Disk disk = new MemoryDisk();
    private final List<String> closed = new CopyOnWriteArrayList<>();

    private static Jangada<String> builder() {
        return Jangada.builder(new Lines()).self(NodeId.of(1), "127.0.0.1:0").requestTimeout(Duration.ofMinutes(1));
    }

    /** Returns a part that records when it is closed. */
    private <T> T watched(Class<T> port, T part) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, values) -> {
                    if (method.getName().equals("close")) {
                        closed.add(port.getSimpleName());
                    }
                    return method.invoke(part, values);
                }));
    }

    private Storage log(StoreOwner owner) throws IOException {
        return watched(Storage.class, SegmentedLog.open(disk, new LogIdentity(owner.cluster(), owner.node()), SMALL));
    }

    private static String appendAndSnapshot(Jangada<String> builder) throws IOException {
        try (RaftNode<String> node =
                builder.snapshotLimits(new SnapshotLimits(0, 1 << 10, 1 << 20)).start()) {
            node.propose(new byte[] {'a'}).join();
            node.takeSnapshot().join();
            return node.propose(new byte[] {'b'}).join();
        }
    }

    @Test
    void aNodeWithCustomPartsNeedsNoFolderAndClosesThem() throws IOException {
        try (SegmentedLog other = SegmentedLog.open(new MemoryDisk(), OWNER, SMALL)) {
            for (String lines : List.of("2", "4")) {
                closed.clear();
                Jangada<String> builder = builder()
                        .logStore(this::log)
                        .snapshotStore(owner ->
                                watched(SnapshotStore.class, SnapshotFiles.open(other, SnapshotOptions.DEFAULT)))
                        .transport(config -> watched(Transport.class, TcpTransport.start(config)));

                assertThat(appendAndSnapshot(builder)).isEqualTo(lines);
                assertThat(closed).containsExactly("Transport", "SnapshotStore", "Storage");
            }
        }
    }

    @Test
    void aCustomLogWorksWithSnapshotsInTheFolder(@TempDir Path folder) throws IOException {
        assertThat(appendAndSnapshot(builder().directory(folder).logStore(this::log)))
                .isEqualTo("2");
        assertThat(appendAndSnapshot(builder().directory(folder).logStore(this::log)))
                .isEqualTo("4");
    }

    @Test
    void aCustomLogCannotReplaceTheLogOfAMember(@TempDir Path folder) throws IOException {
        appendAndSnapshot(builder().directory(folder));

        assertThatThrownBy(builder().directory(folder).logStore(this::log)::start)
                .hasMessageContaining("would lose the log");
        assertThat(appendAndSnapshot(builder().directory(folder))).isEqualTo("4");
    }

    @Test
    void aLogWithoutAnIncarnationIsRejected() {
        Storage log = (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, values) -> 0L);

        assertThatThrownBy(builder().inMemory().logStore(owner -> log)::start).hasMessageContaining("incarnation()");
    }

    @Test
    void aFailedStartClosesTheOpenedParts() {
        Jangada<String> builder = builder().inMemory().logStore(this::log).transport(config -> {
            throw new IOException("no broker");
        });

        assertThatThrownBy(builder::start).hasMessage("no broker");
        assertThat(closed).containsExactly("Storage");
    }

    @Test
    void tlsIsNotIgnoredWithACustomTransport(@TempDir Path folder) {
        PeerTls tls = PeerTls.ofFiles(folder.resolve("n.crt"), folder.resolve("n.key"), folder.resolve("ca.crt"));

        assertThatThrownBy(builder().inMemory().transport(TcpTransport::start).tls(tls)::start)
                .hasMessageContaining("Configure TLS in that transport");
    }

    private static String threadOfQueries(RaftNode<?> node) {
        return node.read(() -> Thread.currentThread().getName()).join();
    }

    @Test
    void theWorkersRunOnTheExecutor() throws IOException {
        ExecutorService executor = Executors.newFixedThreadPool(5, task -> new Thread(task, "custom"));
        try (RaftNode<String> node = builder().inMemory().executor(executor).start()) {
            assertThat(threadOfQueries(node)).isEqualTo("custom");
        }
        assertThat(executor.isShutdown()).isFalse();
        executor.shutdown();
    }

    @Test
    void anUnsuitableExecutorDoesNotStopTheNode() throws IOException {
        ExecutorService stopped = Executors.newSingleThreadExecutor();
        stopped.shutdown();
        for (Executor executor : List.<Executor>of(stopped, Runnable::run)) {
            try (RaftNode<String> node = builder().inMemory().executor(executor).start()) {
                assertThat(threadOfQueries(node)).startsWith("jangada-1-user");
            }
        }
    }
}
