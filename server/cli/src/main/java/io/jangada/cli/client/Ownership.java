package io.jangada.cli.client;

import static java.util.Objects.requireNonNull;

import io.grpc.MethodDescriptor;
import io.jangada.server.client.ServerEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A lock, or the leadership of an election, that this process owns until it ends. Thread-safe. */
public final class Ownership implements AutoCloseable {
    private final List<ServerEndpoint> endpoints;
    private final long ttlSeconds;
    private final StreamClient client;
    private @Nullable LeaseSession session;
    private boolean closed;

    /**
     * @param ttlSeconds the time after which others can become the owner if this process dies
     * @param notices receives a message for the user when a connection is lost
     */
    public Ownership(List<ServerEndpoint> endpoints, long ttlSeconds, Consumer<String> notices) {
        this.endpoints = endpoints;
        this.ttlSeconds = ttlSeconds;
        this.client = new StreamClient(endpoints, notices);
    }

    /**
     * Waits until this process is the owner.
     *
     * @param request returns the request for a lease
     */
    public <Q, R> R acquire(MethodDescriptor<Q, R> method, LongFunction<Q> request) {
        List<R> answers = new ArrayList<>();
        client.receive(method, () -> request.apply(newLease()), answer -> {
            answers.add(answer);
            return false;
        });
        requireNonNull(session()).refresh();
        return answers.get(0);
    }

    /**
     * Returns a new lease for each call. After a lost connection, the previous server removes this client from the
     * queue, and it would do so even if another server had made the same lease the owner.
     */
    private long newLease() {
        LeaseSession previous = session();
        if (previous != null) {
            previous.close();
        }
        LeaseSession next = new LeaseSession(new ClusterClient(endpoints), ttlSeconds);
        synchronized (this) {
            session = next;
            if (!closed) {
                return next.lease();
            }
        }
        next.close();
        throw new ClientException(ClientException.Kind.FAILED, "The process ends.");
    }

    private synchronized @Nullable LeaseSession session() {
        return session;
    }

    TimeLeft timeLeft() {
        return requireNonNull(session()).timeLeft();
    }

    /** Waits until the lease has ended, or has only a third of its time left. Call this after {@link #acquire}. */
    public void awaitLoss() throws InterruptedException {
        requireNonNull(session()).awaitLoss();
    }

    /** Returns whether {@link #close} was called. */
    public synchronized boolean isClosed() {
        return closed;
    }

    /** Gives up the ownership, or the place in the queue. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        LeaseSession current = session();
        if (current != null) {
            current.close();
        }
    }
}
