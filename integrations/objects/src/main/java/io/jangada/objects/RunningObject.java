package io.jangada.objects;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.internal.ObjectCalls;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.inspect.Excerpt;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.SparingExecutor;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionClock;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads and the client port of a member, and closes them in order. Thread-safe. */
final class RunningObject<S> {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final int MIN_CALLBACK_THREADS = 4;
    private static final int LISTENER_WAIT_SECONDS = 3;
    private static final int SNAPSHOT_WAIT_SECONDS = 15;
    private static final int LEADER_WAIT_MILLIS = 500;
    private static final long POLL_NANOS = 1_000_000;

    final ObjectMember<S> member;
    private final ExecutorService threads;
    private final ForkJoinPool callbacks;
    private final Executor completions = new SparingExecutor(this::runInPool, SessionClock.system());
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
            startMember();
            new Administration().addTo(member.node());
            if (clientAddress != null) {
                RemoteServer.Builder<byte[]> builder = RemoteServer.builder(member.node(), ResultCodec.BYTES);
                serverSettings.accept(builder);
                server = builder.handler(member.handler()).start(clientAddress);
            }
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** Compares the release with the latest data that this member can get. The others may not have started yet. */
    private void startMember() {
        RaftStatus raft = member.node().status().raft();
        CompletableFuture<Boolean> caughtUp = raft.lastIndex() == 0
                ? CompletableFuture.completedFuture(false)
                : member.node().readBarrier().handle((index, failure) -> failure == null);
        awaitSnapshot(member.node());
        boolean isAlone = List.copyOf(raft.currentMembership().voters()).equals(List.of(raft.self()));
        boolean isCurrent = isAlone
                ? caughtUp.join()
                : caughtUp.copy()
                        .completeOnTimeout(false, LEADER_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
        try {
            member.start(isCurrent);
        } catch (UnstorableException e) {
            // Only a problem of a stored value has a cause. A command after the snapshot can have corrected it.
            if (isCurrent || e.getCause() == null || !caughtUp.join()) {
                throw e;
            }
            member.start(true);
        }
    }

    private static void awaitSnapshot(RaftNode<?> node) {
        long index = node.newestSnapshot().map(SnapshotMeta::index).orElse(0L);
        // A node whose snapshot is damaged waits for one from the leader.
        while (node.status().health() == NodeStatus.Health.RUNNING
                && node.status().appliedIndex() < index
                && node.status().raft().damage().isNone()
                && node.newestSnapshot()
                        .filter(newest -> newest.index() == index)
                        .isPresent()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    void complete(Runnable task) {
        completions.execute(task);
    }

    private void runInPool(Runnable task) {
        try {
            callbacks.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // Calls also end after close().
        }
    }

    void close() {
        member.requireOutside();
        if (closed.compareAndSet(false, true)) {
            ObjectCalls.remove(member.node());
            Optional.ofNullable(server).ifPresent(RemoteServer::close);
            await("removing the delivered events", member.stopDelivery(), LISTENER_WAIT_SECONDS);
            member.closeSessions();
            await("a snapshot", member.snapshotOfSchema(), SNAPSHOT_WAIT_SECONDS);
        }
        try {
            member.node().close();
        } finally {
            member.nodeClosed();
            threads.shutdownNow();
            callbacks.shutdown();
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

    /** Answers {@code jangada object} on the admin port, which remote clients cannot use. */
    private final class Administration extends ObjectCalls {
        @Override
        public CompletableFuture<byte[]> answer(byte[] request) {
            return request.length > 0 && request[0] == RequestCodec.IMPORT
                    ? member.submit(request)
                    : member.query(
                            ReadLevel.LINEARIZABLE, request.length, true, call -> Excerpt.answer(request, call.data));
        }
    }
}
