package io.jangada.server.api.call;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.server.measure.CallStage;
import io.jangada.server.measure.SlowRequest;
import io.jangada.server.rpc.IncomingCall;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that measures its stages, and is reported if it is slow. The threads that work on a call follow each other.
 * Only a timeout can overlap with them, which at worst reports the previous stage.
 */
public abstract class TimedCall {
    private static final Logger LOG = LoggerFactory.getLogger(TimedCall.class);

    private final String method;
    private final IncomingCall context;
    /** A call that takes longer is reported, unless this is zero. */
    private final long slowNanos;

    private Bytes key = Bytes.EMPTY;
    private Bytes rangeEnd = Bytes.EMPTY;
    private CallStage stage = CallStage.RECEIVE;
    private long stageStartNanos;
    private CallStage longest = CallStage.RECEIVE;
    private long longestNanos;

    TimedCall(String method, IncomingCall context, Duration slow) {
        this.method = method;
        this.context = context;
        this.slowNanos = slow.toNanos();
        this.stageStartNanos = context.arrivalNanos();
    }

    /** Returns the time of the member's clock. Thread-safe. */
    public final long nanoTime() {
        return context.nanoTime();
    }

    /** Begins a stage, and returns the current {@link #nanoTime}. */
    public final long enter(CallStage next) {
        long now = nanoTime();
        if (now - stageStartNanos > longestNanos) {
            longest = stage;
            longestNanos = now - stageStartNanos;
        }
        stage = next;
        stageStartNanos = now;
        return now;
    }

    /** Records the keys of the request; of a transaction, the first ones. */
    public final void concerns(KvRequest request) {
        if (request instanceof PutRequest put) {
            concerns(put.key(), Bytes.EMPTY);
        } else if (request instanceof RangeRequest range) {
            concerns(range.key(), range.rangeEnd());
        } else if (request instanceof DeleteRangeRequest delete) {
            concerns(delete.key(), delete.rangeEnd());
        } else if (request instanceof TxnRequest txn) {
            if (!txn.compare().isEmpty()) {
                concerns(txn.compare().get(0).key(), txn.compare().get(0).rangeEnd());
            } else if (!txn.success().isEmpty()) {
                concerns(txn.success().get(0));
            }
        }
    }

    private void concerns(Bytes first, Bytes end) {
        key = first;
        rangeEnd = end;
    }

    /** Ends the last stage, and reports the call if it was slow. Call this on the event loop. */
    final void noteIfSlow(String outcome, long responseBytes) {
        long tookNanos = enter(CallStage.RESPOND) - context.arrivalNanos();
        if (slowNanos > 0 && tookNanos > slowNanos) {
            context.run(() -> report(tookNanos, outcome, responseBytes));
        }
    }

    private void report(long tookNanos, String outcome, long responseBytes) {
        SlowRequest request = new SlowRequest(
                Instant.now(),
                method,
                tookNanos / 1_000_000,
                SlowRequest.textOf(key.array()),
                SlowRequest.textOf(rangeEnd.array()),
                textOf(context.counts().currentUser()),
                context.channel().remoteAddress() instanceof InetSocketAddress remote
                        ? NetUtil.toSocketAddressString(remote)
                        : "local",
                context.requestBytes(),
                responseBytes,
                longest,
                longestNanos / 1_000_000,
                textOf(outcome));
        context.counts().add(request);
        LOG.warn("slow request: {}", request);
    }

    private static String textOf(String text) {
        return SlowRequest.textOf(text.getBytes(StandardCharsets.UTF_8));
    }
}
