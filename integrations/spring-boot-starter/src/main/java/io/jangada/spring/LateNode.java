package io.jangada.spring;

import io.jangada.api.RaftNode;
import io.jangada.api.internal.FullHeap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Finds the node of a coordination. An instance becomes a member after its start if its name resolves late. */
final class LateNode implements AutoCloseable {
    final CompletableFuture<RaftNode<?>> found = new CompletableFuture<>();

    LateNode(Supplier<Optional<RaftNode<?>>> source) {
        source.get().ifPresent(found::complete);
        if (!found.isDone()) {
            Thread thread = new Thread(FullHeap.repeating(() -> poll(source)), "jangada-late-node");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void poll(Supplier<Optional<RaftNode<?>>> source) {
        while (!found.isDone()) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            source.get().ifPresent(found::complete);
        }
    }

    @Override
    public void close() {
        found.cancel(false);
    }
}
