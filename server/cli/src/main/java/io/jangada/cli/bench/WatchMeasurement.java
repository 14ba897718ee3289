package io.jangada.cli.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientException;
import io.jangada.server.client.CallProblem;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Updates a key at a constant rate and measures when its watches receive the events. Not thread-safe.
 *
 * <p>The delay of an event begins when its update is due. So it includes the wait of later updates for a slow server.
 */
public final class WatchMeasurement implements AutoCloseable {
    private static final ByteString KEY = ByteString.copyFromUtf8("bench/watched");

    /** The maximum wait for the events after the last update. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long PAUSE_NANOS = 1_000_000;

    private final ServerEndpoint endpoint;
    private final WatchPlan watches;
    private final UpdatePlan updates;
    private final List<EndpointConnection> connections = new ArrayList<>();
    private final List<EventCall> calls = new ArrayList<>();
    private final List<Delays> delays = new ArrayList<>();
    private final AtomicReference<@Nullable Status> failure = new AtomicReference<>();

    public WatchMeasurement(ServerEndpoint endpoint, WatchPlan watches, UpdatePlan updates) {
        this.endpoint = endpoint;
        this.watches = watches;
        this.updates = updates;
    }

    /**
     * Creates all watches.
     *
     * @throws ClientException if the server rejects them
     */
    public void open() throws InterruptedException {
        List<ByteString> keys = new ArrayList<>();
        for (int i = 0; i < watches.watchers(); i++) {
            keys.add(KEY);
        }
        for (int i = 0; i < watches.idle(); i++) {
            keys.add(ByteString.copyFromUtf8("bench/idle/" + i));
        }
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < watches.connections(); i++) {
            channels.add(connect());
            delays.add(new Delays(updates.firstMeasured()));
        }
        CountDownLatch created = new CountDownLatch(keys.size());
        for (int from = 0; from < keys.size(); from += watches.watchesPerStream()) {
            List<ByteString> some = keys.subList(from, Math.min(keys.size(), from + watches.watchesPerStream()));
            int connection = calls.size() % channels.size();
            Delays received = delays.get(connection);
            EventCall call = new EventCall(channels.get(connection), some.size(), received, created, this::ended);
            calls.add(call);
            call.start(some);
        }
        while (!created.await(100, TimeUnit.MILLISECONDS)) {
            check();
        }
    }

    /** Returns a channel with its own connection and thread. */
    private Channel connect() {
        EndpointConnection connection = endpoint.connect();
        connections.add(connection);
        return connection.channel();
    }

    /**
     * Sends the updates and waits for their events.
     *
     * @throws ClientException if a call fails
     */
    public WatchResult run() throws InterruptedException {
        Updates source = new Updates(connect(), KEY, updates, this::ended);
        source.send(0, updates.warmUpSeconds(), this::check);
        long start = System.nanoTime();
        Duration cpuBefore = cpuTime();
        source.send(updates.firstMeasured(), updates.seconds(), this::check);
        long expected = (long) watches.watchers() * updates.rate() * updates.seconds();
        long sent = System.nanoTime();
        while (received() < expected && System.nanoTime() - sent < PATIENCE_NANOS) {
            check();
            LockSupport.parkNanos(this, PAUSE_NANOS);
        }
        Duration duration = Duration.ofNanos(System.nanoTime() - start);
        Duration clientCpu = cpuTime().minus(cpuBefore);
        Histogram all = Delays.newHistogram();
        delays.forEach(one -> one.addTo(all));
        long misplaced = delays.stream().mapToLong(Delays::misplaced).sum();
        return new WatchResult(all, expected, misplaced, duration, clientCpu);
    }

    private long received() {
        return delays.stream().mapToLong(Delays::count).sum();
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void ended(Status status) {
        failure.compareAndSet(null, status);
    }

    private void check() {
        Status status = failure.get();
        if (status != null) {
            StatusRuntimeException error = status.asRuntimeException();
            if (CallProblem.neverSent(error)) {
                throw ClientException.unreachable(List.of(CallProblem.unreachable(endpoint, error)));
            }
            String problem = CallProblem.message(endpoint, error);
            throw new ClientException(ClientException.Kind.FAILED, problem + " (" + status.getCode() + ")");
        }
    }

    /** Ends all watches. */
    @Override
    public void close() {
        calls.forEach(EventCall::cancel);
        connections.forEach(EndpointConnection::close);
    }
}
