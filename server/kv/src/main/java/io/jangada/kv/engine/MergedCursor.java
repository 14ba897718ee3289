package io.jangada.kv.engine;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries of several cursors in key order. Of equal keys, the first cursor decides. */
final class MergedCursor implements Cursor {
    private final List<Cursor> cursors;
    /** The cursors that are at an entry. */
    private final List<Cursor> open;

    private @Nullable Cursor current;

    MergedCursor(List<Cursor> cursors) {
        this.cursors = cursors;
        this.open = new ArrayList<>(cursors);
    }

    @Override
    public boolean next() {
        byte[] passed = current == null ? null : current.key();
        open.removeIf(cursor -> (passed == null || Arrays.equals(cursor.key(), passed)) && !cursor.next());
        current = open.stream()
                .min(Comparator.comparing(Cursor::key, Arrays::compareUnsigned))
                .orElse(null);
        return current != null;
    }

    @Override
    public byte[] key() {
        return requireNonNull(current, "the cursor is not at an entry").key();
    }

    @Override
    public byte[] value() {
        return requireNonNull(current, "the cursor is not at an entry").value();
    }

    @Override
    public void close() {
        cursors.forEach(Cursor::close);
    }
}
