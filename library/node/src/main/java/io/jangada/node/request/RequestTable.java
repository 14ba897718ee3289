package io.jangada.node.request;

import io.jangada.api.error.RaftException;
import io.jangada.core.RaftStatus;
import io.jangada.node.NodeConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The open requests of one kind, in the order of their ids, with their deadlines and repetitions. */
abstract class RequestTable<T extends Request> {
    /** The pause after a scan, for each request. It keeps scans from taking most of the time of a busy loop. */
    private static final long SCAN_PAUSE_NANOS = 100_000;

    final Map<Long, T> open = new LinkedHashMap<>();
    long retryNanos;
    long nextScanNanos = Long.MIN_VALUE / 2;
    /** A lower bound of the open deadlines, which need not be in order of arrival; valid if any request is open. */
    private long firstDeadlineNanos;

    private long reviewAtNanos = Long.MAX_VALUE;

    void configure(NodeConfig config) {
        retryNanos = config.raft().timing().electionTimeoutMinNanos();
    }

    public int size() {
        return open.size();
    }

    /** Adds a request, or gives it a new id, so that a late answer to its previous submission does not match. */
    void put(long id, T request) {
        if (open.isEmpty() || request.deadlineNanos - firstDeadlineNanos < 0) {
            firstDeadlineNanos = request.deadlineNanos;
        }
        if (request.id != 0) {
            open.remove(request.id, request);
        }
        request.id = id;
        open.put(id, request);
    }

    void fail(T request, RaftException why) {
        open.remove(request.id);
        request.fail(why);
    }

    /** Returns the exception for a request whose deadline has passed. */
    abstract RaftException overdue(T request, RaftStatus status);

    /** Returns whether to submit a request again that is not overdue. May also fail it. */
    boolean review(T request, RaftStatus status, long nowNanos) {
        return false;
    }

    /** Returns the exception for a request of a node that stops. */
    RaftException stopped(T request, Supplier<RaftException> notSubmitted) {
        return notSubmitted.get();
    }

    /** Fails overdue requests. Returns those to submit again. */
    public final List<T> expire(RaftStatus status, long nowNanos) {
        reviewAtNanos = nowNanos < reviewAtNanos ? reviewAtNanos : Long.MAX_VALUE;
        if (open.isEmpty() || (nowNanos - nextScanNanos < 0 && nowNanos - firstDeadlineNanos < 0)) {
            return List.of();
        }
        nextScanNanos = nowNanos + Math.min(retryNanos / 4, (open.size() - 1) * SCAN_PAUSE_NANOS);
        firstDeadlineNanos = nowNanos + Long.MAX_VALUE / 2;
        List<T> again = new ArrayList<>();
        for (T request : List.copyOf(open.values())) {
            if (nowNanos - request.deadlineNanos >= 0) {
                fail(request, overdue(request, status));
                continue;
            }
            if (request.deadlineNanos - firstDeadlineNanos < 0) {
                firstDeadlineNanos = request.deadlineNanos;
            }
            if (review(request, status, nowNanos)) {
                again.add(request);
            }
        }
        return again;
    }

    /** See {@link OpenRequests#failAll}. */
    void failAll(Supplier<RaftException> notSubmitted) {
        List.copyOf(open.values()).forEach(request -> fail(request, stopped(request, notSubmitted)));
    }

    final long nextDeadline(long nowNanos) {
        if (open.isEmpty()) {
            reviewAtNanos = Long.MAX_VALUE;
            return Long.MAX_VALUE;
        }
        reviewAtNanos = Math.min(reviewAtNanos, nowNanos + retryNanos);
        return Math.min(reviewAtNanos, firstDeadlineNanos);
    }
}
