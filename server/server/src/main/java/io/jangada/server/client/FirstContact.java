package io.jangada.server.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.StatusRequest;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Opens a connection with a call that changes nothing, before the time limit of a real call starts. The first call of a
 * process loads thousands of classes, which takes longer than that limit if the process gets little CPU time.
 * Thread-safe.
 */
final class FirstContact {
    private static final long STEP_MILLIS = 50;

    /** Both sides abort a TLS handshake after this time. A slow client may need it only for its first handshake. */
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Duration timeout;
    private volatile boolean connected;
    private long leftMillis;

    FirstContact(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Returns when the channel has been connected once.
     *
     * @throws StatusRuntimeException if it cannot connect; the failure counts as {@link CallProblem#neverSent}
     */
    void await(ManagedChannel channel) {
        if (!connected && !isReady(channel)) {
            connect(channel);
        }
        connected = true;
    }

    private synchronized void connect(ManagedChannel channel) {
        leftMillis = timeout.toMillis();
        long start = System.nanoTime();
        StatusRuntimeException failure = call(channel);
        if (failure != null && leftMillis > 0 && System.nanoTime() - start >= HANDSHAKE_NANOS) {
            channel.enterIdle();
            failure = call(channel);
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns why there is no connection, or null. An error from the server proves the connection too. */
    private @Nullable StatusRuntimeException call(ManagedChannel channel) {
        Future<?> answer = MaintenanceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance());
        try {
            return completes(answer) || isReady(channel)
                    ? null
                    : CallProblem.notConnected("no answer in " + timeout.toMillis() + " ms, see --timeout");
        } catch (ExecutionException e) {
            StatusRuntimeException failure = Status.fromThrowable(e).asRuntimeException();
            if (CallProblem.neverSent(failure)) {
                return failure;
            }
            return CallProblem.lostConnection(failure)
                    ? CallProblem.notConnected("it closed the connection; check that it is a client port and not a"
                            + " peer port, and whether it needs http://, https:// or --cert")
                    : null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        } finally {
            answer.cancel(false);
        }
    }

    /** Waits in steps, so that neither a pause of this process nor a step in which it loads classes is counted. */
    private boolean completes(Future<?> answer) throws ExecutionException, InterruptedException {
        long classes = 0;
        while (leftMillis > 0) {
            try {
                answer.get(Math.min(STEP_MILLIS, leftMillis), TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                long before = classes;
                classes = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
                leftMillis -= classes == before ? STEP_MILLIS : 0;
            }
        }
        return false;
    }

    private static boolean isReady(ManagedChannel channel) {
        return channel.getState(false) == ConnectivityState.READY;
    }
}
