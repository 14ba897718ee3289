package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.api.StreamedRange.Framing;
import io.jangada.server.measure.CallStage;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds responses whose size depends on the state, within the budget, and sends them.
 *
 * <p>Small responses are read at once. If a response turns out to be large, it is read on separate threads, so large
 * responses delay each other but never a small one. If memory is short, the read is discarded, waits for more memory
 * than it had reached, and begins again. So no waiting read holds memory or a thread, and a query can run several
 * times. It passes the size of each key-value pair to its meter, and the negative size if it removes the pair again.
 */
final class StoreReads {
    /** The maximum memory of a response that is read at once. Every single key fits. */
    private static final long SMALL_BYTES = 5 << 20;

    /** The size of the Java objects for one key-value pair in the store's response and in the API's response. */
    private static final long PAIR_BYTES = 260;

    private final ReadPool threads;

    StoreReads(ReadPool threads) {
        this.threads = threads;
    }

    /** Returns the query for a response whose size is known only when it is complete. */
    static <T extends MessageLite> Function<LongConsumer, T> whole(Supplier<T> answer) {
        return meter -> {
            T response = answer.get();
            meter.accept(response.getSerializedSize());
            return response;
        };
    }

    /** Runs a quick query on this thread. */
    <T extends MessageLite> void sendNow(UnaryCall<T> call, Function<LongConsumer, T> query) {
        call.step(() -> new Read<>(call, query, null).run(0));
    }

    /** Sends a list that is quick to build when a change is done. */
    <A, T extends MessageLite> void sendAfterChange(
            UnaryCall<T> call, CompletableFuture<A> change, Function<A, T> answer) {
        call.after(change, outcome -> {
            call.executed();
            call.onEventLoop(() -> sendNow(call, whole(() -> answer.apply(outcome))));
        });
    }

    /** Runs a query on another thread. */
    <T extends MessageLite> void send(UnaryCall<T> call, Function<LongConsumer, T> query) {
        new Read<>(call, query, null).enqueue(0);
    }

    /**
     * Reads a range on another thread. A large response is read while it is sent.
     *
     * @param open opens the range for that
     */
    <T extends MessageLite> void sendRange(
            UnaryCall<T> call,
            Function<LongConsumer, T> query,
            Framing framing,
            Supplier<RangeScan> open,
            EtcdHeaders headers) {
        new Read<>(call, query, () -> stream(call, framing, open, headers, 0)).enqueue(0);
    }

    private void stream(UnaryCall<?> call, Framing framing, Supplier<RangeScan> open, EtcdHeaders headers, long bytes) {
        enqueue(threads.large(), call, bytes, () -> {
            RangeScan scan = open.get();
            StreamedRange range =
                    StreamedRange.measure(framing, scan, headers.at(scan.revision()), threads.parts(), call::isOpen);
            if (range.memoryBytes() > bytes && !call.charge().tryAdd(Use.WORK, range.memoryBytes() - bytes)) {
                range.close();
                call.charge().add(Use.WORK, -bytes);
                stream(call, framing, open, headers, range.memoryBytes());
                return;
            }
            try {
                call.stream(range);
            } catch (RejectedExecutionException e) {
                // The server is being stopped.
                range.close();
            }
        });
    }

    /** One query with its meter. */
    private final class Read<T extends MessageLite> implements LongConsumer {
        private final UnaryCall<T> call;
        private final Function<LongConsumer, T> query;
        /** Replaces this read if the response is not small. */
        private final @Nullable Runnable ifLarge;

        private boolean large;
        private long neededBytes;
        private long chargedBytes;

        Read(UnaryCall<T> call, Function<LongConsumer, T> query, @Nullable Runnable ifLarge) {
            call.enter(CallStage.READ);
            this.call = call;
            this.query = query;
            this.ifLarge = ifLarge;
        }

        private long limitBytes() {
            return large ? call.charge().maxBytes() : SMALL_BYTES;
        }

        void enqueue(long bytes) {
            StoreReads.enqueue(large ? threads.large() : threads.small(), call, bytes, () -> run(bytes));
        }

        void run(long reservedBytes) {
            neededBytes = 0;
            chargedBytes = reservedBytes;
            Runnable release = () -> call.charge().add(Use.WORK, -chargedBytes);
            try {
                T answer = query.apply(this);
                call.whenEncoded(release);
                call.reply(() -> answer);
            } catch (TooLargeException e) {
                release.run();
                beginAgain();
            }
        }

        /** Each pair exists twice: in the heap and encoded for the client. */
        @Override
        public void accept(long pairBytes) {
            neededBytes += 2 * pairBytes + (pairBytes < 0 ? -PAIR_BYTES : PAIR_BYTES);
            if (neededBytes > chargedBytes) {
                // Larger steps need the lock of the budget less often.
                long more = Math.max(neededBytes - chargedBytes, chargedBytes / 64);
                if (neededBytes > limitBytes() || !call.charge().tryAdd(Use.WORK, more)) {
                    throw new TooLargeException();
                }
                chargedBytes += more;
            }
        }

        private void beginAgain() {
            if (neededBytes <= limitBytes()) {
                enqueue(Math.min(limitBytes(), neededBytes / 2 * 3));
            } else if (ifLarge != null) {
                ifLarge.run();
            } else if (!large) {
                large = true;
                enqueue(0);
            } else {
                call.charge().refused(Limit.RESPONSE_BYTES);
                throw new ExplainedException(
                        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: the answer needs more than "
                                + (limitBytes() >> 20)
                                + " MiB of memory, the limit of this server; read the range in parts (limit)"));
            }
        }
    }

    /** Ends a query. It has no stack trace, because the response is then read in another way. */
    private static final class TooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooLargeException() {
            super("the response is too large to be read now", null, false, false);
        }
    }

    /** Queues a read after the call has got this much memory. If its deadline passes before, the call is rejected. */
    private static void enqueue(Executor queue, UnaryCall<?> call, long bytes, Runnable read) {
        Runnable late = () -> call.fail(new ServerException(bytes > 0 ? Limit.MEMORY_WAIT : Limit.READ_QUEUE));
        if (!call.isOpen()) {
            late.run();
            return;
        }
        Future<?> alarm =
                call.eventLoop().schedule(late, call.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        Runnable start = () -> queue.execute(() -> {
            if (alarm.cancel(false)) {
                call.step(call.isOpen() ? read : late);
            }
        });
        if (bytes == 0) {
            call.step(start);
        } else {
            call.charge().await(bytes, () -> call.step(start));
        }
    }
}
