package io.jangada.server.api.call;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import io.jangada.kv.mvcc.ViewScan;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The pairs of a range at one revision. The scan can release the store, and continue later. One thread at a time. */
final class ResumableScan {
    private final RangeRequest range;
    private final Function<RangeRequest, RangeScan> open;
    private final long revision;
    private @Nullable RangeScan scan;
    private @Nullable Bytes lastKey;

    ResumableScan(RangeRequest range, Function<RangeRequest, RangeScan> open) {
        this.range = range;
        this.open = open;
        this.scan = open.apply(range);
        this.revision = range.revision() > 0 ? range.revision() : scan.revision();
    }

    /** Returns the scan after the last pair. Throws an exception if its revision was compacted since a release. */
    RangeScan current() {
        if (scan == null) {
            Bytes from =
                    lastKey == null ? range.key() : Bytes.wrap(Arrays.copyOf(lastKey.array(), lastKey.length() + 1));
            scan = open.apply(new RangeRequest(
                    from,
                    range.rangeEnd(),
                    0,
                    revision,
                    range.sortOrder(),
                    range.sortTarget(),
                    true,
                    range.keysOnly(),
                    false,
                    range.minModRevision(),
                    range.maxModRevision(),
                    range.minCreateRevision(),
                    range.maxCreateRevision()));
        }
        return scan;
    }

    /** Returns the next pair, which must exist. */
    KeyValue next() {
        KeyValue next = requireNonNull(current().next());
        lastKey = next.key();
        return next;
    }

    boolean isAwaited() {
        return scan instanceof ViewScan held && held.isAwaited();
    }

    void releaseIfItBlocksWrites() {
        if (scan instanceof ViewScan held && held.blocksWrites()) {
            release();
        }
    }

    void release() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }
}
