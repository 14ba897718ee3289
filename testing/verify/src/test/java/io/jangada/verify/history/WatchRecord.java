package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The responses that one watcher received, in order. A watcher that loses its connection continues with another member
 * after its {@link #lastRevision}, and its record continues too.
 */
final class WatchRecord {
    private final Request request;
    private final List<Response> responses = new ArrayList<>();
    private long lastRevision;
    private long completeUntil;

    /**
     * The request of a watcher.
     *
     * @param name identifies the watcher in messages
     * @param range the watched keys
     * @param previous whether events must contain the versions that they replaced
     * @param startRevision the first revision to deliver
     */
    record Request(String name, Predicate<Bytes> range, Filter filter, boolean previous, long startRevision) {
        boolean includes(WatchEvent event) {
            Filter dropping = event.deletion() ? Filter.NO_DELETIONS : Filter.NO_PUTS;
            return filter != dropping && range.test(event.kv().key());
        }
    }

    enum Filter {
        NONE,
        NO_PUTS,
        NO_DELETIONS
    }

    /**
     * A response to a watcher.
     *
     * @param member the sender
     * @param progress the revision of a progress notification; 0 for a response with events
     */
    record Response(long atNanos, String member, long progress, List<WatchEvent> events) {
        Response {
            events = List.copyOf(events);
        }

        /** Returns the highest revision that the watcher knows from this response. */
        long revision() {
            return events.stream()
                    .mapToLong(event -> event.kv().modRevision())
                    .max()
                    .orElse(progress);
        }
    }

    WatchRecord(Request request) {
        this.request = request;
        this.lastRevision = request.startRevision() - 1;
    }

    void received(long atNanos, String member, List<WatchEvent> events) {
        add(new Response(atNanos, member, 0, events));
    }

    void progressed(long atNanos, String member, long revision) {
        add(new Response(atNanos, member, revision, List.of()));
    }

    private void add(Response response) {
        responses.add(response);
        lastRevision = Math.max(lastRevision, response.revision());
        completeUntil = Math.max(completeUntil, lastRevision);
    }

    /** Requires all events up to this revision, because the watcher had enough time to receive them. */
    void mustBeCompleteUntil(long revision) {
        completeUntil = Math.max(completeUntil, revision);
    }

    Request request() {
        return request;
    }

    List<Response> responses() {
        return responses;
    }

    /** Returns the revision after which the watcher continues with another member. */
    long lastRevision() {
        return lastRevision;
    }

    /** Returns the revision up to which the watcher must have received all events. */
    long completeUntil() {
        return completeUntil;
    }
}
