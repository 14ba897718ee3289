package io.jangada.verify.history;

import io.grpc.Status;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.WatchEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A member of a simulated or real cluster, as its clients see it. */
interface Endpoint {
    String name();

    /** Executes a request. The future can fail, or never complete. */
    CompletableFuture<KvResponse> send(KvRequest request);

    /**
     * Starts to watch. {@code startRevision} 0 stands for the next revision.
     *
     * @return ends the watch
     */
    Runnable watch(WatchOptions options, long startRevision, Receiver receiver);

    /** The keys of a watch, the events that it drops, and whether it wants the replaced versions. */
    record WatchOptions(WatchedRange range, WatchRecord.Filter filter, boolean previous) {}

    /** Receives the responses to a watch, on the thread of the clients. */
    interface Receiver {
        /** Called first, with the revision from which the member delivers events. */
        void created(long startRevision);

        void events(List<WatchEvent> events);

        void progress(long revision);

        /** The watch has ended because changes before this revision are compacted. */
        void compacted(long compactRevision);

        /** The member has ended the stream, or the connection was lost. */
        void disconnected(Status status);
    }
}
