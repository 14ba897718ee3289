package io.jangada.coordination.state;

import io.jangada.coordination.state.GroupAnswer.Row;
import io.jangada.coordination.state.GroupRequest.Put;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest changes of all maps, for listeners. They are not replicated: each member has those that it applied. */
final class RecentChanges {
    private record Change(long index, Put entry) {}

    private final Deque<Change> changes = new ArrayDeque<>();
    private long chars;

    /** All changes after this index are present. */
    private long afterIndex;

    void add(long index, Put entry) {
        changes.add(new Change(index, entry));
        chars += MapTable.chars(entry);
        while (chars > StateLimits.MAP_CHARS) {
            Change oldest = changes.remove();
            chars -= MapTable.chars(oldest.entry);
            afterIndex = oldest.index;
        }
    }

    void reset(long index) {
        changes.clear();
        chars = 0;
        afterIndex = index;
    }

    /** Returns the changes of a map after an index, or null if some may be missing. */
    @Nullable
    List<Row> after(String map, long index) {
        if (index < afterIndex) {
            return null;
        }
        List<Row> rows = new ArrayList<>();
        for (Iterator<Change> newestFirst = changes.descendingIterator(); newestFirst.hasNext(); ) {
            Change change = newestFirst.next();
            if (change.index <= index) {
                break;
            } else if (change.entry.map().equals(map)) {
                rows.add(MapTable.row(change.entry));
            }
        }
        Collections.reverse(rows);
        return rows;
    }
}
