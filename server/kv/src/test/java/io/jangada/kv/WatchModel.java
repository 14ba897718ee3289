package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.kv.watch.Watches;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** A watch, and the changes that it must deliver according to a {@link NaiveStore}. */
final class WatchModel {
    private final String description;
    private final NaiveStore oracle;
    private final Bytes key;
    private final Bytes end;
    private final boolean previous;
    private Watch watch;
    private final AtomicBoolean called = new AtomicBoolean();
    /** All changes in the range before this revision were delivered. */
    private long next;
    /** The result of {@link Watch#completeUntil}: no later event may have this revision or an earlier one. */
    private long complete;

    private boolean waiting;
    private boolean ended;

    WatchModel(NaiveStore oracle, Watches watches, Bytes key, Bytes end, long start, boolean previous) {
        this.description = "watch of '" + key + "' to '" + end + "' from " + start;
        this.oracle = oracle;
        this.key = key;
        this.end = end;
        this.previous = previous;
        this.next = start > 0 ? start : oracle.revision() + 1;
        this.watch = watches.open(key, end, start, previous, () -> called.set(true));
    }

    /** Continues after the last delivered change, as a client does on a new connection. */
    void resume(Watches watches) {
        watch = watches.open(key, end, next, previous, () -> called.set(true));
        waiting = false;
    }

    boolean hasEnded() {
        return ended;
    }

    void close() {
        watch.close();
        ended = true;
    }

    /**
     * Polls once and checks the result.
     *
     * @param published whether the store has no unfinished publication
     */
    void poll(long seed, long maxBytes, boolean published) {
        String name = "seed " + seed + ", " + description + ", next " + next;
        WatchBatch batch = watch.poll(maxBytes);
        if (batch.compactRevision() != 0) {
            assertThat(batch.compactRevision()).as(name).isEqualTo(oracle.compacted());
            assertThat(next).as(name).isLessThan(batch.compactRevision());
            assertThat(batch.events()).isEmpty();
            assertThat(watch.poll(maxBytes).events()).isEmpty();
            ended = true;
            return;
        }
        int checked = 0;
        while (checked < batch.events().size()) {
            List<WatchEvent> expected = nextChanges(oracle.revision());
            assertThat(expected).as(name).isNotEmpty();
            assertThat(next).as(name).isGreaterThan(complete);
            assertThat(batch.events().size()).as(name).isGreaterThanOrEqualTo(checked + expected.size());
            for (WatchEvent event : expected) {
                compare(name, batch.events().get(checked++), event);
            }
            next++;
        }
        if (waiting && checked > 0 && published) {
            assertThat(called).as(name + ": the listener was called").isTrue();
        }
        waiting = checked == 0 || watch.isWaiting();
        if (waiting) {
            called.set(false);
            if (published) {
                assertThat(nextChanges(oracle.revision())).as(name).isEmpty();
            }
        }
        long until = watch.completeUntil();
        if (until != 0) {
            assertThat(nextChanges(until))
                    .as(name + ", complete until " + until)
                    .isEmpty();
            complete = until;
        }
    }

    /** Moves to the next revision with changes in the range, and returns these; empty if there is none. */
    private List<WatchEvent> nextChanges(long until) {
        for (; next <= until; next++) {
            List<WatchEvent> changes = oracle.events(next).stream()
                    .filter(event -> NaiveStore.inside(event.kv().key(), key, end))
                    .toList();
            if (!changes.isEmpty()) {
                return changes;
            }
        }
        return List.of();
    }

    private void compare(String name, WatchEvent actual, WatchEvent expected) {
        // A compaction removes the versions that the events of its revision have replaced.
        boolean removed = actual.prevKv() == null && actual.kv().modRevision() <= oracle.compacted();
        assertThat(actual)
                .as(name)
                .isEqualTo(previous && !removed ? expected : new WatchEvent(expected.deletion(), expected.kv(), null));
    }
}
