package io.jangada.kv.mvcc;

import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A range request in key order that is executed step by step. */
public final class ViewScan implements RangeScan {
    private final View view;
    private final RangeRequest request;
    private final RangeRead read;
    /** The maximum number of pairs in the response. */
    private final long limit;

    private Versions versions;
    /** The number of keys in the range, and of pairs in the response, up to the current position. */
    private long count;

    private long returned;

    private ViewScan(View view, RangeRequest request) {
        this.view = view;
        this.request = request;
        this.read = new RangeRead(request, unused -> {});
        this.limit = limit(request);
        this.versions = RangeRead.versions(view, view.meta().revision(), request);
    }

    private static long limit(RangeRequest request) {
        if (request.countOnly()) {
            return 0;
        }
        return request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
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
        while (returned < limit && versions.next()) {
            count++;
            byte[] version = versions.version();
            if (read.passes(version)) {
                returned++;
                return read.decode(versions.key(), version);
            }
        }
        return null;
    }

    @Override
    public void restart() {
        versions.close();
        versions = RangeRead.versions(view, view.meta().revision(), request);
        count = 0;
        returned = 0;
    }

    @Override
    public KvResponse.Range summary() {
        boolean more = false;
        while (versions.next()) {
            count++;
            more = more || (!request.countOnly() && read.passes(versions.version()));
        }
        return new KvResponse.Range(revision(), List.of(), more, count);
    }

    @Override
    public void close() {
        versions.close();
        view.close();
    }
}
