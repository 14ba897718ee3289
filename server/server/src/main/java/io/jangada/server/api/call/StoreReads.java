package io.jangada.server.api.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.api.call.StreamedRange.Framing;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Builds responses whose size depends on the state, within the budget, and sends them.
 *
 * <p>Small responses are read at once. If a read turns out to be large or costly, it begins again on separate threads,
 * so that small reads of other connections do not wait for it. There, it ends only with its call. If memory is short,
 * the read is discarded, waits for more memory than it had reached, and begins again. So no waiting read holds memory
 * or a thread, and a query can run several times. It passes the size of each key-value pair that it visits to its
 * meter, and then the negative size if it does not keep the pair.
 */
public final class StoreReads {
    /** The maximum memory of a response that is read at once. Every single key fits. */
    private static final long SMALL_BYTES = 5 << 20;

    /** The size of the Java objects for one key-value pair in the store's response and in the API's response. */
    private static final long PAIR_BYTES = 260;

    /** The time after which a transaction is costly. The meter does not see the search for earlier versions. */
    private static final long COSTLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ReadPool threads;

    public StoreReads(ReadPool threads) {
        this.threads = threads;
    }

    /** Returns the query for a response whose size is known only when it is complete. */
    public static <T extends MessageLite> Function<LongConsumer, T> whole(Supplier<T> answer) {
        return meter -> {
            T response = answer.get();
            meter.accept(response.getSerializedSize());
            return response;
        };
    }

    /** Runs a quick query on this thread. */
    public <T extends MessageLite> void sendNow(UnaryCall<T> call, Function<LongConsumer, T> query) {
        call.step(() -> new Read(call, reply(call, query)).run(0));
    }

    /** Sends a list that is quick to build when a change is done. */
    public <A, T extends MessageLite> void sendAfterChange(
            UnaryCall<T> call, CompletableFuture<A> change, Function<A, T> answer) {
        call.after(change, outcome -> {
            call.executed();
            call.onEventLoop(() -> sendNow(call, whole(() -> answer.apply(outcome))));
        });
    }

    /** Runs a query on another thread. */
    public <T extends MessageLite> void send(UnaryCall<T> call, Function<LongConsumer, T> query) {
        new Read(call, reply(call, query)).enqueue(0);
    }

    /** Runs a query that can take long on the threads for large responses. */
    public <T extends MessageLite> void sendLarge(UnaryCall<T> call, Function<LongConsumer, T> query) {
        new Read(call, reply(call, query)).enqueueAsLarge();
    }

    /**
     * Reads a range on another thread. A large response is read while it is sent.
     *
     * @param open opens the range for that
     */
    public <T extends MessageLite> void sendRange(
            UnaryCall<T> call,
            Function<LongConsumer, T> query,
            Framing framing,
            RangeRequest request,
            Function<RangeRequest, RangeScan> open,
            EtcdHeaders headers) {
        Consumer<Read> whole = reply(call, query);
        Consumer<Read> inParts = read -> {
            StreamedRange range = StreamedRange.measure(
                    framing, new ResumableScan(request, open), headers, threads.parts(), call::isOpen);
            try {
                read.need(range.memoryBytes());
                read.releaseExcess();
                call.stream(range);
            } catch (RuntimeException e) {
                range.close();
                throw e;
            }
        };
        new Read(call, read -> (read.large ? inParts : whole).accept(read)).enqueue(0);
    }

    private static <T extends MessageLite> Consumer<Read> reply(UnaryCall<T> call, Function<LongConsumer, T> query) {
        return read -> {
            T answer = query.apply(read);
            call.whenEncoded(read::release);
            call.replyWith(answer);
        };
    }

    /** The attempts to build one response, and their meter. */
    private final class Read implements LongConsumer {
        private final UnaryCall<?> call;
        private final Consumer<Read> attempt;
        private boolean large;
        /** True if the read runs on the threads for large responses, whatever its size. */
        private boolean costly;

        private long startNanos;
        /** The memory that this attempt would need if it kept every pair. */
        private long visitedBytes;

        private long neededBytes;
        private long chargedBytes;

        Read(UnaryCall<?> call, Consumer<Read> attempt) {
            call.readsResponse();
            this.call = call;
            this.attempt = attempt;
        }

        private long limitBytes() {
            return large ? call.charge().maxBytes() : SMALL_BYTES;
        }

        void enqueueAsLarge() {
            large = true;
            costly = true;
            enqueue(0);
        }

        /** Queues an attempt after the call has got this much memory. If the deadline passes before, the call fails. */
        void enqueue(long bytes) {
            Runnable late = () -> call.fail(new ServerException(bytes > 0 ? Limit.MEMORY_WAIT : Limit.READ_QUEUE));
            if (!call.isOpen()) {
                late.run();
                return;
            }
            Queued queued = new Queued(call, costly ? threads.large() : threads.small(), () -> run(bytes), late);
            if (bytes == 0) {
                queued.submit();
            } else {
                call.charge().await(bytes, queued::submit);
            }
        }

        void run(long reservedBytes) {
            startNanos = call.nanoTime();
            visitedBytes = 0;
            neededBytes = 0;
            chargedBytes = reservedBytes;
            try {
                attempt.accept(this);
            } catch (TooLargeException e) {
                release();
                beginAgain();
            }
        }

        void release() {
            call.charge().add(Use.WORK, -chargedBytes);
        }

        /** Releases the memory that a wait has reserved and this attempt does not need. */
        void releaseExcess() {
            call.charge().add(Use.WORK, neededBytes - chargedBytes);
            chargedBytes = neededBytes;
        }

        /** Each pair exists twice: in the heap and encoded for the client. */
        @Override
        public void accept(long pairBytes) {
            long bytes = 2 * pairBytes + (pairBytes < 0 ? -PAIR_BYTES : PAIR_BYTES);
            need(bytes);
            if (bytes > 0) {
                visitedBytes += bytes;
                checkWork(pairBytes == 0);
            }
        }

        /** Ends an attempt that is too costly for its thread, or whose response is not wanted. */
        private void checkWork(boolean betweenOperations) {
            if (costly) {
                if (!call.isOpen()) {
                    throw new ServerException(ServerError.TIMED_OUT);
                }
            } else if (visitedBytes > SMALL_BYTES
                    || (betweenOperations && call.nanoTime() - startNanos > COSTLY_NANOS)) {
                costly = true;
                // The next attempt waits for no memory.
                neededBytes = 0;
                throw new TooLargeException();
            }
        }

        /** Adds memory to this attempt, or ends the attempt. */
        void need(long bytes) {
            neededBytes += bytes;
            if (neededBytes > chargedBytes) {
                // Larger steps need the lock of the budget less often.
                long more = Math.max(neededBytes - chargedBytes, chargedBytes / 16);
                if (neededBytes > limitBytes() || !call.charge().tryAdd(Use.WORK, more)) {
                    throw new TooLargeException();
                }
                chargedBytes += more;
            }
        }

        private void beginAgain() {
            if (neededBytes <= limitBytes()) {
                enqueue(Math.min(limitBytes(), neededBytes / 2 * 3));
            } else if (!large) {
                enqueueAsLarge();
            } else {
                call.charge().refused(Limit.RESPONSE_BYTES);
                throw new ExplainedException(
                        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: the answer needs more than "
                                + (limitBytes() >> 20)
                                + " MiB of memory, the limit of this server; read the range in parts (limit)"));
            }
        }
    }

    private static boolean isLate(UnaryCall<?> call) {
        return call.nanoTime() - call.deadlineNanos() >= 0;
    }

    /**
     * An attempt that waits for a thread until the deadline of its call. The charge of a failed call ends, so neither
     * the queue nor the timer may keep its request.
     */
    private static final class Queued implements Runnable {
        private final UnaryCall<?> call;
        private final ThreadPoolExecutor pool;
        private final Runnable step;
        private final Future<?> alarm;

        Queued(UnaryCall<?> call, ThreadPoolExecutor pool, Runnable attempt, Runnable late) {
            this.call = call;
            this.pool = pool;
            this.step = () -> (call.isOpen() ? attempt : late).run();
            Runnable expire = () -> {
                pool.remove(this);
                late.run();
            };
            this.alarm =
                    call.eventLoop().schedule(expire, call.deadlineNanos() - call.nanoTime(), TimeUnit.NANOSECONDS);
        }

        void submit() {
            try {
                pool.execute(this);
            } catch (RejectedExecutionException e) {
                alarm.cancel(false);
                call.fail(e);
            }
            // The alarm may have run before this attempt was in the queue.
            if (isLate(call)) {
                pool.remove(this);
            }
        }

        @Override
        public void run() {
            if (alarm.cancel(false)) {
                call.step(step);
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
}
