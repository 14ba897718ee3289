package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Reverts changes of keys by their events. This is needed for a command that fails in the middle, and after a crash
 * while a part of a large batch was in the engine.
 */
final class PartialChanges {

    private PartialChanges() {}

    /** Reverts the changes that a crash has left in the engine. Its log position and revision are those before. */
    static void revert(Engine engine, Views views, Meta meta) {
        try (Snapshot state = engine.snapshot()) {
            if (!Meta.isPartial(state.get(RecordKeys.FORMAT))) {
                return;
            }
            try (Overlay overlay = new Overlay(state, views)) {
                revert(overlay, meta.revision());
                overlay.put(RecordKeys.FORMAT, Meta.encodeFormat(Meta.formatOf(overlay), overlay.history()));
                views.writePart(overlay.toBatch()).close();
            }
        }
    }

    /** Reverts all changes of keys after this revision. */
    static void revert(Overlay overlay, long revision) {
        try (Cursor events = overlay.scan(RecordKeys.event(revision + 1, 0), RecordKeys.eventEnd())) {
            while (events.next()) {
                revert(overlay, revision, events.key(), KeyChange.decode(events.value()));
                overlay.writeIfLarge();
            }
        }
    }

    /**
     * Removes one event. The first event of a key also restores the key. Later ones find it restored: then its version
     * is not newer than the revision.
     */
    private static void revert(Overlay overlay, long revision, byte[] eventKey, KeyChange event) {
        byte[] before = null;
        if (event.replaced()) {
            byte[] position = overlay.history()
                    .recordKey(event.key(), RecordKeys.revisionOfEvent(eventKey), RecordKeys.subOfEvent(eventKey));
            before = overlay.get(position);
            overlay.delete(position);
        }
        byte[] current = overlay.get(RecordKeys.current(event.key()));
        if (before != null && Version.mod(before) <= revision) {
            replace(overlay, event.key(), current, before);
        } else if (current != null && Version.mod(current) > revision) {
            replace(overlay, event.key(), current, null);
        }
        overlay.delete(eventKey);
    }

    private static void replace(Overlay overlay, Bytes key, byte @Nullable [] current, byte @Nullable [] before) {
        LeaseTable.move(overlay, key, leaseOf(current), leaseOf(before));
        if (before == null) {
            overlay.delete(RecordKeys.current(key));
        } else {
            overlay.put(RecordKeys.current(key), before);
        }
    }

    private static long leaseOf(byte @Nullable [] version) {
        return version == null ? 0 : Version.lease(version);
    }
}
