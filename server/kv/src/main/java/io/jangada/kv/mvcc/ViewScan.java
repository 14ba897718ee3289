package io.jangada.kv.mvcc;

import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** A range request in key order that is executed step by step. */
public final class ViewScan implements RangeScan {
    private final View view;
    private final RangeRead read;
    /** The maximum number of pairs in the response. */
    private final long limit;

    private RowCursor versions;
    private long returned;

    private ViewScan(View view, RangeRequest request) {
        this.view = view;
        this.read = new RangeRead(view, request, Moment.NOW);
        this.limit = request.countOnly() ? 0 : read.limit();
        this.versions = read.open();
    }

    /** Opens a scan, which closes the view, also if this method fails. */
    public static RangeScan open(View view, RangeRequest request) {
        try {
            RangeRead.requireReadable(view, request);
            return new ViewScan(view, request);
        } catch (Throwable e) {
            view.close();
            throw e;
        }
    }

    @Override
    public long revision() {
        return view.meta().revision();
    }

    @Override
    public @Nullable KeyValue next() {
        Row row = nextRow();
        return row == null ? null : read.keyValue(row);
    }

    @Override
    public boolean skip(ObjIntConsumer<KeyValue> listener) {
        Row row = nextRow();
        if (row != null) {
            listener.accept(row.with(Bytes.EMPTY), read.valueBytes(row));
        }
        return row != null;
    }

    /** Returns whether a caller waits for memory or disk space that this scan may keep. */
    public boolean isAwaited() {
        return view.holds().isAwaited();
    }

    /** Returns whether writes wait for the memory that this scan keeps. */
    public boolean blocksWrites() {
        return view.meta().compactRevision() < view.holds().overruled();
    }

    private @Nullable Row nextRow() {
        return returned++ < limit ? read.next(versions, _ -> {}) : null;
    }

    @Override
    public void restart() {
        versions = read.open();
        returned = 0;
    }

    @Override
    public KvResponse.Range summary() {
        return new KvResponse.Range(
                revision(), List.of(), limit > 0 && read.next(versions, _ -> {}) != null, read.count());
    }

    @Override
    public void close() {
        view.close();
    }
}
