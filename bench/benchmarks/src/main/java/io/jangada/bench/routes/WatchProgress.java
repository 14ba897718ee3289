package io.jangada.bench.routes;

import io.jangada.bench.etcd.Answers;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Checks that each watch of a key receives each version once and in order, and counts the events. Thread-safe. */
final class WatchProgress {
    private final long[] versions;
    private long expected;
    private long received;
    private CompletableFuture<Boolean> complete = new CompletableFuture<>();

    /** The watches have the ids from 1 to {@code watches}. Their first response must confirm the creation. */
    WatchProgress(int watches) {
        versions = new long[watches];
        Arrays.fill(versions, -1);
    }

    /**
     * Returns a result that completes when each watch has this many further messages. A message is the confirmation or
     * an event. Call this before the requests that cause them, and after the previous result has completed.
     */
    synchronized CompletableFuture<?> expect(int messages) {
        expected += (long) messages * versions.length;
        if (!complete.isCompletedExceptionally()) {
            complete = new CompletableFuture<>();
        }
        return complete;
    }

    synchronized void accept(WatchResponse response) {
        Answers.require(!response.getCanceled(), "the server has canceled a watch");
        int watch = (int) response.getWatchId() - 1;
        if (response.getCreated()) {
            advance(watch, 0);
        }
        response.getEventsList().forEach(event -> advance(watch, event.getKv().getVersion()));
        if (received == expected) {
            complete.complete(true);
        }
    }

    /** Fails the current result and all later ones. */
    synchronized void fail(Throwable problem) {
        CompletableFuture<?> current = complete;
        complete = CompletableFuture.failedFuture(problem);
        current.completeExceptionally(problem);
    }

    private void advance(int watch, long version) {
        Answers.requireEqual("the version in an event", version, ++versions[watch]);
        received++;
    }
}
