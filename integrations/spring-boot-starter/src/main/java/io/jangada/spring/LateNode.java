package io.jangada.spring;

import io.jangada.api.RaftNode;
import io.jangada.session.SessionClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds the node of a coordination. An instance becomes a member after its start if its name resolves late. */
final class LateNode implements AutoCloseable {
    final CompletableFuture<RaftNode<?>> found = new CompletableFuture<>();

    LateNode(Supplier<Optional<RaftNode<?>>> source) {
        poll(source);
    }

    private void poll(Supplier<Optional<RaftNode<?>>> source) {
        source.get().ifPresent(found::complete);
        if (!found.isDone()) {
            SessionClock.system().after(TimeUnit.SECONDS.toNanos(1), () -> poll(source));
        }
    }

    @Override
    public void close() {
        found.cancel(false);
    }
}
