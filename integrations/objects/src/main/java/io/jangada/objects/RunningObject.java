package io.jangada.objects;

import io.jangada.objects.outcome.Surroundings;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads, the client port and the shutdown hook of a member, and closes them in order. Thread-safe. */
final class RunningObject<S> {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final int MIN_CALLBACK_THREADS = 4;
    private static final int LISTENER_WAIT_SECONDS = 3;
    private static final int SNAPSHOT_WAIT_SECONDS = 15;

    final ObjectMember<S> member;
    private final ExecutorService threads;
    private final ForkJoinPool callbacks;
    private final Thread atExit = new Thread(this::takeLastSnapshot, "jangada-last-snapshot");
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable RemoteServer server;

    RunningObject(ObjectMember<S> member, ExecutorService threads) {
        this.member = member;
        this.threads = threads;
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        this.callbacks = new ForkJoinPool(
                Math.max(MIN_CALLBACK_THREADS, Runtime.getRuntime().availableProcessors()),
                pool -> Surroundings.withLoader(
                        loader, ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool)),
                null,
                true);
    }

    /** Starts the member, and accepts clients unless the address is null. A failure closes everything. */
    void start(@Nullable String clientAddress, Consumer<RemoteServer.Builder<?>> serverSettings) throws IOException {
        try {
            if (clientAddress != null) {
                RemoteServer.Builder<byte[]> builder = RemoteServer.builder(member.node(), ResultCodec.BYTES);
                serverSettings.accept(builder);
                server = builder.handler(member.handler()).start(clientAddress);
            }
            member.start();
            Runtime.getRuntime().addShutdownHook(atExit);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    void complete(Runnable task) {
        try {
            callbacks.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // Calls also end after close().
        }
    }

    void close() {
        member.requireOutside();
        if (closed.compareAndSet(false, true)) {
            Optional.ofNullable(server).ifPresent(RemoteServer::close);
            await("removing the delivered events", member.stopDelivery(), LISTENER_WAIT_SECONDS);
            member.closeSessions();
            takeLastSnapshot();
            try {
                Runtime.getRuntime().removeShutdownHook(atExit);
            } catch (IllegalStateException e) {
                // The JVM is already ending.
            }
        }
        try {
            member.node().close();
        } finally {
            member.nodeClosed();
            threads.shutdownNow();
            callbacks.shutdown();
        }
    }

    private void takeLastSnapshot() {
        if (member.needsSnapshot() && member.node().status().failure() == null) {
            await("a snapshot", member.node().takeSnapshot(), SNAPSHOT_WAIT_SECONDS);
        }
    }

    private static void await(String step, Future<?> done, int seconds) {
        try {
            done.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "The member closes without {}: {}",
                    step,
                    Objects.requireNonNullElse(e.getMessage(), "it takes too long"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
