package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.kv.model.RangeScan;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.ExplainedException;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ResponseMeter;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the store for responses, within the budget.
 *
 * <p>Small responses are read at once. If a response turns out to be large, it is read on a separate thread, so large
 * responses delay each other but never a small one. If memory is short, the read is discarded, waits for more memory
 * than it had reached, and begins again. So no waiting read holds memory or a thread.
 */
final class StoreReads {
    /** The maximum memory of a response that is read at once. Every single key fits. */
    private static final long SMALL_BYTES = 5 << 20;

    private final ReadPool threads;

    StoreReads(ReadPool threads) {
        this.threads = threads;
    }

    /** Reads one key on this thread and passes on the result. */
    <A> void readKey(UnaryCall<?> call, Function<ResponseMeter, A> query, Consumer<A> then) {
        Read<A> large =
                new Read<>(call, query, then, threads.large(), call.charge().maxBytes(), () -> tooLarge(call));
        new Read<>(call, query, then, threads.small(), SMALL_BYTES, large::enqueue).run(0);
    }

    private static void tooLarge(UnaryCall<?> call) {
        call.charge().refused(Limit.RESPONSE_BYTES);
        throw new ExplainedException(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: the answer needs more than "
                + (call.charge().maxBytes() >> 20)
                + " MiB of memory, the limit of this server; read the range in parts (limit)"));
    }

    /** Reads a range on another thread and passes on the result on that thread. */
    <A> void readRange(UnaryCall<?> call, Function<ResponseMeter, A> query, Consumer<A> then) {
        enqueue(threads.small(), call, 0, () -> readKey(call, query, then));
    }

    /**
     * Builds a response on another thread and sends it. For responses whose size depends on the state, and is known
     * only when they are complete. The supplier can run several times.
     */
    <T extends MessageLite> void send(UnaryCall<T> call, Supplier<T> answer) {
        Function<ResponseMeter, T> query = meter -> {
            T response = answer.get();
            meter.accept(response.getSerializedSize());
            return response;
        };
        call.step(() -> readRange(call, query, response -> call.reply(() -> response)));
    }

    /** Like {@link #send}, after a read barrier. */
    <T extends MessageLite> void sendAfter(CompletableFuture<?> barrier, UnaryCall<T> call, Supplier<T> answer) {
        barrier.whenComplete((index, failure) -> {
            if (failure == null) {
                send(call, answer);
            } else {
                call.fail(failure);
            }
        });
    }

    /**
     * Reads a range and sends it. A large response is read while it is sent.
     *
     * @param open opens the range for that
     */
    void sendRange(
            UnaryCall<RangeResponse> call,
            Function<ResponseMeter, RangeResponse> query,
            Supplier<RangeScan> open,
            EtcdHeaders headers) {
        Consumer<RangeResponse> reply = answer -> call.reply(() -> answer);
        new Read<>(call, query, reply, threads.small(), SMALL_BYTES, () -> stream(call, open, headers, 0)).enqueue();
    }

    private void stream(UnaryCall<RangeResponse> call, Supplier<RangeScan> open, EtcdHeaders headers, long bytes) {
        enqueue(threads.measured(), call, bytes, () -> {
            RangeScan scan = open.get();
            StreamedRange range =
                    StreamedRange.measure(scan, headers.at(scan.revision()), threads.parts(), call::isOpen);
            if (range.memoryBytes() > bytes && !call.charge().tryAdd(Use.WORK, range.memoryBytes() - bytes)) {
                range.close();
                call.charge().add(Use.WORK, -bytes);
                stream(call, open, headers, range.memoryBytes());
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

    /** A read whose response may use this much memory. If it needs more, {@code ifLarger} runs instead. */
    private record Read<A>(
            UnaryCall<?> call,
            Function<ResponseMeter, A> query,
            Consumer<A> then,
            Executor queue,
            long limitBytes,
            Runnable ifLarger) {

        void enqueue() {
            StoreReads.enqueue(queue, call, 0, () -> run(0));
        }

        void run(long chargedBytes) {
            ResponseMeter meter = new ResponseMeter(call.charge(), chargedBytes, limitBytes);
            A answer;
            try {
                answer = query.apply(meter);
            } catch (ResponseMeter.TooLargeException e) {
                meter.release();
                if (meter.bytes() > limitBytes) {
                    ifLarger.run();
                } else {
                    long bytes = Math.min(limitBytes, meter.bytes() / 2 * 3);
                    StoreReads.enqueue(queue, call, bytes, () -> run(bytes));
                }
                return;
            }
            call.metered(meter);
            then.accept(answer);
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
            start.run();
        } else {
            call.charge().await(bytes, () -> call.step(start));
        }
    }
}
