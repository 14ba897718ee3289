package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the changes in a view, one revision after the other. The changes before the compact revision may be
 * missing.
 */
public final class EventReader implements AutoCloseable {
    /** The size of replaced versions in one revision from which on the others are left out, to limit the memory. */
    private static final long MAX_PREVIOUS_BYTES = 32L << 20;

    private final Keyspace keyspace;
    private final Predicate<Bytes> wanted;
    private final boolean previous;
    private final HistoryLayout history;
    private final Cursor events;
    private boolean ahead;

    /**
     * Starts at the first change of a revision.
     *
     * @param wanted selects the keys
     * @param previous whether the events contain the versions that they replaced
     */
    public EventReader(Keyspace keyspace, long fromRevision, Predicate<Bytes> wanted, boolean previous) {
        this.keyspace = keyspace;
        this.wanted = wanted;
        this.previous = previous;
        this.history = HistoryLayout.of(keyspace);
        this.events = keyspace.scan(RecordKeys.event(fromRevision, 0), RecordKeys.eventEnd());
        this.ahead = events.next();
    }

    /** Returns the next revision with changes, or 0 after the last one. */
    public long nextRevision() {
        return ahead ? RecordKeys.revisionOfEvent(events.key()) : 0;
    }

    /**
     * Returns the changes of {@link #nextRevision} to the wanted keys, in order, and moves to the revision after it. If
     * a deletion has removed much data, the last events do not contain the versions that they replaced, as if these
     * were compacted.
     */
    public List<WatchEvent> read() {
        long revision = nextRevision();
        List<KeyChange> found = new ArrayList<>(1);
        List<Integer> subs = new ArrayList<>(1);
        while (ahead && RecordKeys.revisionOfEvent(events.key()) == revision) {
            KeyChange event = KeyChange.decode(events.value());
            if (wanted.test(event.key())) {
                found.add(event);
                subs.add(RecordKeys.subOfEvent(events.key()));
            }
            ahead = events.next();
        }
        List<WatchEvent> complete = new ArrayList<>(found.size());
        long previousBytes = 0;
        for (int i = 0; i < found.size(); i++) {
            boolean withOld = previous && previousBytes < MAX_PREVIOUS_BYTES;
            WatchEvent event = complete(found.get(i), revision, subs.get(i), found.size() == 1, withOld);
            KeyValue old = event.prevKv();
            previousBytes += old == null ? 0 : old.value().length();
            complete.add(event);
        }
        return complete;
    }

    private WatchEvent complete(KeyChange event, long revision, int sub, boolean only, boolean withOld) {
        Bytes key = event.key();
        KeyValue old = null;
        if (withOld && event.replaced()) {
            byte[] replaced = keyspace.get(history.recordKey(key, revision, sub));
            old = replaced == null ? null : Version.decode(key, replaced);
        }
        if (event.deletion()) {
            return new WatchEvent(true, new KeyValue(key, 0, revision, 0, Bytes.EMPTY, 0), old);
        }
        byte[] version = put(key, revision, sub, only);
        if (version == null) {
            throw new IllegalStateException("the change of key '" + key + "' at revision " + revision
                    + " has no value; the store is damaged. Restore this member from a snapshot");
        }
        return new WatchEvent(false, Version.decode(key, version), old);
    }

    /**
     * Returns the version that a change has put. The next change of the key has replaced it, or it is the current one.
     *
     * @param only whether the key has no other change with this revision
     */
    private byte @Nullable [] put(Bytes key, long revision, int sub, boolean only) {
        byte[] current = keyspace.get(RecordKeys.current(key));
        boolean isCurrent = current != null && Version.mod(current) == revision;
        if (isCurrent && only) {
            return current;
        }
        // If the current version has this revision, later periods have no change of the key.
        byte[] replaced =
                history.firstReplaced(keyspace, key, revision, sub + 1, isCurrent ? revision : Long.MAX_VALUE);
        return replaced == null && isCurrent ? current : replaced;
    }

    @Override
    public void close() {
        events.close();
    }
}
