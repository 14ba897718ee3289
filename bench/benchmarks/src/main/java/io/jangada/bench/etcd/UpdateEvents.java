package io.jangada.bench.etcd;

import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.WatchResponse;
import java.util.concurrent.CompletableFuture;

/** Checks that a watch receives each update once, in order, and with the previous version. Thread-safe. */
final class UpdateEvents {
    private final KubernetesKeys keys;
    private final long[] revisions;
    private final CompletableFuture<Long> created = new CompletableFuture<>();
    private final CompletableFuture<Long> complete = new CompletableFuture<>();
    private volatile long revision;
    private long lastRevision = Long.MAX_VALUE;

    UpdateEvents(KubernetesKeys keys) {
        this.keys = keys;
        revisions = keys.copyOfRevisions();
    }

    /** Completes with the revision at which the server has created the watch. */
    CompletableFuture<Long> created() {
        return created;
    }

    /** Returns the revision of the last event. */
    long revision() {
        return revision;
    }

    /** Returns a result that completes when all events up to this revision have arrived. */
    synchronized CompletableFuture<Long> expect(long last) {
        lastRevision = last;
        completeIfLast();
        return complete;
    }

    synchronized void accept(WatchResponse response) {
        Answers.require(!response.getCanceled(), "the server has canceled the watch");
        if (response.getCreated()) {
            revision = response.getHeader().getRevision();
            created.complete(revision);
        }
        for (Event event : response.getEventsList()) {
            // The load is the only writer, and each of its revisions has one event.
            Answers.requireEqual("the revision of an event", event.getKv().getModRevision(), revision + 1);
            int number = keys.number(event.getKv().getKey());
            Answers.requireEqual("the revision of prev_kv", event.getPrevKv().getModRevision(), revisions[number]);
            Answers.requireEqual("the size of a value", event.getKv().getValue().size(), keys.valueBytes());
            Answers.requireEqual(
                    "the size of prev_kv", event.getPrevKv().getValue().size(), keys.valueBytes());
            revisions[number] = event.getKv().getModRevision();
            revision = revisions[number];
        }
        completeIfLast();
    }

    private void completeIfLast() {
        if (revision >= lastRevision) {
            complete.complete(revision);
        }
    }
}
