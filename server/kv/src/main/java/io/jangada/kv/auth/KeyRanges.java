package io.jangada.kv.auth;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Permission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A set of keys: separate ranges in order. Adjacent ranges are joined, so together they can permit a larger one. */
public final class KeyRanges {
    private final List<Range> ranges;

    private KeyRanges(List<Range> ranges) {
        this.ranges = ranges;
    }

    /** The keys from {@code start} to {@code end} (exclusive). Without an end, it contains all later keys. */
    private record Range(Bytes start, @Nullable Bytes end) {

        static Range of(Bytes key, Bytes rangeEnd) {
            if (rangeEnd.length() == 1 && rangeEnd.at(0) == 0) {
                return new Range(key, null);
            }
            // An inverted range contains no key. It counts as its first one.
            boolean single = rangeEnd.isEmpty() || rangeEnd.compareTo(key) <= 0;
            return new Range(key, single ? Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1)) : rangeEnd);
        }

        boolean reaches(Bytes position) {
            return end == null || end.compareTo(position) >= 0;
        }

        boolean endsAfter(Bytes key) {
            return end == null || end.compareTo(key) > 0;
        }

        boolean reachesEndOf(Range other) {
            return end == null || (other.end != null && end.compareTo(other.end) >= 0);
        }
    }

    /** Returns all keys of these permissions. */
    public static KeyRanges of(List<Permission> permissions) {
        List<Range> sorted = permissions.stream()
                .map(permission -> Range.of(permission.key(), permission.rangeEnd()))
                .sorted(Comparator.comparing(Range::start))
                .toList();
        List<Range> joined = new ArrayList<>();
        for (Range next : sorted) {
            Range last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
            if (last == null || !last.reaches(next.start())) {
                joined.add(next);
            } else if (!last.reachesEndOf(next)) {
                joined.set(joined.size() - 1, new Range(last.start(), next.end()));
            }
        }
        return new KeyRanges(joined);
    }

    /** Returns whether all keys of a request are in this set. */
    public boolean containsAll(Bytes key, Bytes rangeEnd) {
        Range range = containing(key);
        return range != null && range.reachesEndOf(Range.of(key, rangeEnd));
    }

    /** Returns whether all keys of a sorted set are in this set. Looks only at the first key in each range. */
    boolean containsAll(Function<Bytes, @Nullable Bytes> ceiling) {
        Bytes key = ceiling.apply(Bytes.EMPTY);
        while (key != null) {
            Range range = containing(key);
            if (range == null) {
                return false;
            }
            Bytes end = range.end();
            key = end == null ? null : ceiling.apply(end);
        }
        return true;
    }

    private @Nullable Range containing(Bytes key) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).start().compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low > 0 && ranges.get(low - 1).endsAfter(key) ? ranges.get(low - 1) : null;
    }
}
