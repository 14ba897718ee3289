package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import io.jangada.verify.history.Write.Change;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The changes of each revision, collected from the responses of all clients. Clients that disagree are a violation.
 *
 * <p>From these changes, a simple model computes the event that each watcher must receive.
 */
final class Revisions {
    private static final long FIRST = 2;

    private final List<String> violations;
    private final NavigableMap<Long, Map<Bytes, Change>> changes = new TreeMap<>();
    private final Map<Long, Write> writes = new HashMap<>();
    private final NavigableMap<Long, Map<Bytes, WatchEvent>> events = new TreeMap<>();

    private Revisions(List<String> violations) {
        this.violations = violations;
    }

    /** Collects the changes of a history and adds contradictions to {@code violations}. */
    static Revisions of(History history, List<String> violations) {
        Revisions revisions = new Revisions(violations);
        history.writes().stream().filter(Write::isKnown).forEach(revisions::add);
        for (WatchRecord watch : history.watches()) {
            for (WatchRecord.Response response : watch.responses()) {
                response.events().forEach(event -> revisions.add(watch.request().name(), event));
            }
        }
        revisions.replay();
        return revisions;
    }

    private void add(Write write) {
        Write other = writes.putIfAbsent(write.revision(), write);
        if (other != null) {
            violations.add("revision " + write.revision() + " was returned for two requests: " + other.changes()
                    + " and " + write.changes());
            return;
        }
        Map<Bytes, Change> all = new TreeMap<>();
        write.changes().forEach(change -> all.put(change.key(), change));
        changes.put(write.revision(), all);
    }

    private void add(String watcher, WatchEvent event) {
        KeyValue kv = event.kv();
        Change received = event.deletion() ? Change.delete(kv.key()) : Change.put(kv.key(), kv.value(), kv.lease());
        long revision = kv.modRevision();
        Map<Bytes, Change> known = changes.computeIfAbsent(revision, _ -> new TreeMap<>());
        Change expected =
                writes.containsKey(revision) ? known.get(kv.key()) : known.computeIfAbsent(kv.key(), _ -> received);
        if (!received.equals(expected)) {
            violations.add(watcher + " received \"" + received + "\" in revision " + revision
                    + ", but other clients know it as " + known.values());
        }
    }

    private void replay() {
        Map<Bytes, KeyValue> state = new HashMap<>();
        long next = FIRST;
        for (Map.Entry<Long, Map<Bytes, Change>> revision : changes.entrySet()) {
            if (revision.getKey() != next) {
                violations.add("no client has received the changes of revision " + next + ", but those of revision "
                        + revision.getKey());
                return;
            }
            Map<Bytes, WatchEvent> all = new TreeMap<>();
            for (Change change : revision.getValue().values()) {
                all.put(change.key(), apply(state, change, next));
            }
            events.put(next, all);
            next++;
        }
    }

    private static WatchEvent apply(Map<Bytes, KeyValue> state, Change change, long revision) {
        Bytes key = change.key();
        Bytes value = change.value();
        KeyValue before = state.get(key);
        if (value == null) {
            state.remove(key);
            return new WatchEvent(true, new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), before);
        }
        KeyValue after = before == null
                ? new KeyValue(key, revision, revision, 1, value, change.lease())
                : new KeyValue(key, before.createRevision(), revision, before.version() + 1, value, change.lease());
        state.put(key, after);
        return new WatchEvent(false, after, before);
    }

    /**
     * Returns the events of each revision by key, with the versions that they replaced. The last revisions are absent
     * if no client has received the changes of one before them.
     */
    NavigableMap<Long, Map<Bytes, WatchEvent>> events() {
        return events;
    }

    Collection<WatchEvent> eventsOf(long revision) {
        return events.getOrDefault(revision, Map.of()).values();
    }
}
