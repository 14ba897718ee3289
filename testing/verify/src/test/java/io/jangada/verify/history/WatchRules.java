package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.WatchEvent;
import io.jangada.verify.history.WatchRecord.Request;
import io.jangada.verify.history.WatchRecord.Response;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the responses of one watcher: each event once, in order, complete, with all events of a revision in one
 * response, and with no event after a progress notification that covers it.
 */
final class WatchRules {
    private final Revisions revisions;
    private final long compactRevision;
    private final List<String> violations;
    private final WatchRecord watch;
    private final Request request;
    /** The keys of the received events by revision. */
    private final Map<Long, Set<Bytes>> received = new HashMap<>();

    private long last;
    private long progress;

    WatchRules(Revisions revisions, long compactRevision, WatchRecord watch, List<String> violations) {
        this.revisions = revisions;
        this.compactRevision = compactRevision;
        this.violations = violations;
        this.watch = watch;
        this.request = watch.request();
    }

    void check() {
        for (Response response : watch.responses()) {
            if (response.events().isEmpty()) {
                progress = Math.max(progress, response.progress());
            } else {
                checkOrder(response);
                response.events().forEach(event -> checkContent(response, event));
            }
        }
        if (watch.completeUntil() >= request.startRevision()) {
            revisions
                    .events()
                    .subMap(request.startRevision(), true, watch.completeUntil(), true)
                    .keySet()
                    .forEach(this::checkComplete);
        }
    }

    private void checkOrder(Response response) {
        Set<Long> inThisResponse = new HashSet<>();
        for (WatchEvent event : response.events()) {
            long revision = event.kv().modRevision();
            Set<Bytes> keys = received.computeIfAbsent(revision, _ -> new HashSet<>());
            if (!keys.add(event.kv().key())) {
                report(response, revision, "twice");
            } else if (revision < last) {
                report(response, revision, "after revision " + last);
            } else if (revision == last && !inThisResponse.contains(revision)) {
                report(response, revision, "in more than one response");
            } else if (revision <= progress) {
                report(response, revision, "after a progress notification of revision " + progress);
            } else if (revision < request.startRevision()) {
                report(response, revision, "but it watches from revision " + request.startRevision());
            }
            inThisResponse.add(revision);
            last = Math.max(last, revision);
        }
    }

    private void report(Response response, long revision, String problem) {
        violations.add(request.name() + " received revision " + revision + " " + problem + " (from " + response.member()
                + ")");
    }

    private void checkContent(Response response, WatchEvent event) {
        long revision = event.kv().modRevision();
        if (!request.includes(event)) {
            report(response, revision, "of key " + event.kv().key() + ", which its range or filter excludes");
        }
        WatchEvent expected = revisions.eventsOf(revision).stream()
                .filter(other -> other.kv().key().equals(event.kv().key()))
                .findFirst()
                .orElse(null);
        if (expected == null) {
            return; // Reported as a contradiction between clients, or after a revision that no client has received.
        }
        if (!event.kv().equals(expected.kv())) {
            report(response, revision, "as " + event.kv() + " instead of " + expected.kv());
        }
        // The replaced version is readable at the revision before, if that is not compacted.
        boolean mayLack = !request.previous() || revision <= compactRevision;
        boolean right = event.prevKv() == null
                ? expected.prevKv() == null || mayLack
                : request.previous() && event.prevKv().equals(expected.prevKv());
        if (!right) {
            report(
                    response,
                    revision,
                    "with the previous version " + event.prevKv() + " instead of "
                            + (request.previous() ? expected.prevKv() : "none"));
        }
    }

    private void checkComplete(long revision) {
        Set<Bytes> keys = received.getOrDefault(revision, Set.of());
        List<Bytes> missing = revisions.eventsOf(revision).stream()
                .filter(request::includes)
                .map(event -> event.kv().key())
                .filter(key -> !keys.contains(key))
                .toList();
        if (!missing.isEmpty()) {
            violations.add(request.name() + " never received the change of " + missing + " in revision " + revision
                    + ", although it has received everything until revision " + watch.completeUntil());
        }
    }
}
