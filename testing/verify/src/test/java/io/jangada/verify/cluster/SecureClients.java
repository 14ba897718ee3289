package io.jangada.verify.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Clients with certificates that put values at one member and read them at the next. Half of the clients keep their
 * connections. The others open new ones for each put and read, with the current certificates.
 */
final class SecureClients implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = 20_000_000;

    /** The end of the answer to a put whose leader was lost. */
    private static final String LOST_LEADER = "possibly due to previous leader failure";

    private final List<String> endpoints;
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> problems = new ConcurrentLinkedQueue<>();
    private final AtomicLong lostLeaders = new AtomicLong();
    private final AtomicLong withKeptConnections = new AtomicLong();
    private final AtomicLong withNewConnections = new AtomicLong();
    private final AtomicLong restarts = new AtomicLong();
    private final ConcurrentLinkedQueue<Long> starts = new ConcurrentLinkedQueue<>();
    private final ReadWriteLock running = new ReentrantReadWriteLock(true);
    private volatile ServerTrust certificates;
    private volatile boolean stopped;

    private SecureClients(List<String> endpoints, ServerTrust certificates) {
        this.endpoints = endpoints;
        this.certificates = certificates;
    }

    /** Starts this many clients of both kinds. */
    static SecureClients start(int pairs, List<String> endpoints, ServerTrust certificates) {
        SecureClients clients = new SecureClients(List.copyOf(endpoints), certificates);
        for (int pair = 0; pair < pairs; pair++) {
            String name = "client-" + pair;
            clients.threads.add(new Thread(() -> clients.keepConnections(name + "-kept"), name + "-kept"));
            clients.threads.add(new Thread(() -> clients.connectEachTime(name + "-new"), name + "-new"));
        }
        clients.threads.forEach(thread -> {
            thread.setDaemon(true);
            thread.start();
        });
        return clients;
    }

    /** Sets the certificates for new connections. */
    void use(ServerTrust changed) {
        certificates = changed;
    }

    /** Lets each client replace its kept connections, and waits for that. */
    void restart() {
        long restart = restarts.incrementAndGet();
        Waiting.until(
                "the clients have restarted",
                LIMIT,
                () -> Collections.frequency(starts, restart) == threads.size() / 2,
                problems::toString);
    }

    /** Returns the number of successful puts and reads, by the clients that have fewer of them. */
    long done() {
        return Math.min(withKeptConnections.get(), withNewConnections.get());
    }

    /** Executes an action while no operation is in progress. */
    void pause(Runnable action) {
        running.writeLock().lock();
        try {
            action.run();
        } finally {
            running.writeLock().unlock();
        }
    }

    /** Returns the number of puts that failed because the leader was lost. */
    long lostLeaders() {
        return lostLeaders.get();
    }

    /** Returns a description of each operation that failed for another reason. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Stops all clients and waits for their last operations. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join(LIMIT.toMillis() * 2);
            if (thread.isAlive()) {
                throw new IllegalStateException(thread.getName() + " does not stop");
            }
        }
    }

    @Override
    public void close() {
        stopped = true;
    }

    private void keepConnections(String key) {
        while (!stopped) {
            keepConnectionsUntilRestart(key, restarts.get());
        }
    }

    private void keepConnectionsUntilRestart(String key, long restart) {
        starts.add(restart);
        List<EndpointConnection> connections =
                endpoints.stream().map(endpoint -> connect(endpoint)).toList();
        try {
            for (int serial = 0; !stopped && restart == restarts.get(); serial++) {
                Channel writer = connections.get(serial % endpoints.size()).channel();
                Channel reader =
                        connections.get((serial + 1) % endpoints.size()).channel();
                putAndRead(writer, reader, key, "value-" + serial, withKeptConnections);
            }
        } finally {
            connections.forEach(EndpointConnection::close);
        }
    }

    private void connectEachTime(String key) {
        for (int serial = 0; !stopped; serial++) {
            try (EndpointConnection writer = connect(endpoints.get(serial % endpoints.size()));
                    EndpointConnection reader = connect(endpoints.get((serial + 1) % endpoints.size()))) {
                putAndRead(writer.channel(), reader.channel(), key, "value-" + serial, withNewConnections);
            }
        }
    }

    private EndpointConnection connect(String endpoint) {
        return ServerEndpoint.parse(endpoint, certificates, LIMIT).connect();
    }

    private void putAndRead(Channel writer, Channel reader, String key, String value, AtomicLong done) {
        ByteString keyBytes = ByteString.copyFromUtf8(key);
        ByteString valueBytes = ByteString.copyFromUtf8(value);
        running.readLock().lock();
        try {
            var _ = kv(writer)
                    .put(PutRequest.newBuilder()
                            .setKey(keyBytes)
                            .setValue(valueBytes)
                            .build());
            RangeResponse read =
                    kv(reader).range(RangeRequest.newBuilder().setKey(keyBytes).build());
            if (read.getKvsCount() == 1 && read.getKvs(0).getValue().equals(valueBytes)) {
                done.incrementAndGet();
            } else {
                problems.add(key + ": read " + read + " after a put of " + value);
            }
        } catch (StatusRuntimeException e) {
            if (String.valueOf(e.getStatus().getDescription()).endsWith(LOST_LEADER)) {
                lostLeaders.incrementAndGet();
            } else {
                problems.add(key + ": " + e.getStatus());
            }
        } finally {
            running.readLock().unlock();
        }
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }
}
