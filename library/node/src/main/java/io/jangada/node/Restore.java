package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.spi.Backup;
import io.jangada.node.request.RestoreRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A request to replace the state of a group by a backup. {@link LocalNode#restore} starts it, and
 * {@link io.jangada.api.RaftNode#rollBack} has the contract. Thread-safe.
 */
public final class Restore {
    private final RestoreRequest request;

    Restore(RestoreRequest request) {
        this.request = request;
    }

    /**
     * Restores a backup and waits for the result. Another thread reads the backup, so a read that blocks cannot delay
     * the end of the call, and an interrupt cannot close a file.
     */
    public static void run(LocalNode<?> node, Backup backup, Duration timeout, BlockingCalls calls) throws IOException {
        ExecutorService reader = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, "jangada-" + node.status().raft().self() + "-restore");
            thread.setDaemon(true);
            return thread;
        });
        try {
            node.restore(backup, calls.reader(reader), timeout).await(calls);
        } catch (CompletionException e) {
            GroupId group = node.group().orElse(null);
            if (e.getCause() instanceof IOException failure) {
                throw GroupErrors.named(group, failure);
            }
            throw e.getCause() instanceof RuntimeException failure ? GroupErrors.named(group, failure) : e;
        } finally {
            reader.shutdown();
        }
    }

    private void await(BlockingCalls calls) {
        try {
            calls.beforeWaiting(future());
            future().get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            interrupt();
            Thread.currentThread().interrupt();
            // Only the loop knows whether the restore can still take effect, and it answers in its next turn.
            future().join();
        } finally {
            // The wait is rejected on the thread that applies commands.
            interrupt();
        }
    }

    /**
     * Returns the future of the index at which the state is replaced. It fails with the exceptions of
     * {@link io.jangada.api.RaftNode#rollBack}.
     */
    public CompletableFuture<Long> future() {
        return request.future;
    }

    /**
     * Ends the request soon. Unless it has succeeded, the future fails with an {@link InterruptedIOException} if the
     * state is unchanged, and otherwise with an {@link io.jangada.api.error.OutcomeUnknownException}.
     */
    public void interrupt() {
        request.interrupt();
    }
}
