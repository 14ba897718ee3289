package io.jangada.server.measure;

import io.grpc.MethodDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The measurements of all calls of a client port, over gRPC and as JSON. Thread-safe. */
public final class CallCounts {
    private static final int KEPT_SLOW_REQUESTS = 100;

    /** Descriptors are constants of the services, and are compared by identity. Clients cannot add any. */
    private final Map<MethodDescriptor<?, ?>, MethodCounts> methods = new ConcurrentHashMap<>();

    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final Supplier<String> currentUser;
    private final Deque<SlowRequest> slow = new ArrayDeque<>();
    private long slowCount;

    /** @param currentUser returns the user of the call that this thread passes to a service; empty without one */
    public CallCounts(Supplier<String> currentUser) {
        this.currentUser = currentUser;
    }

    public MethodCounts of(MethodDescriptor<?, ?> method) {
        MethodCounts known = methods.get(method);
        return known != null ? known : methods.computeIfAbsent(method, _ -> new MethodCounts());
    }

    /** Returns the counters that {@link #of} has created. */
    public Map<MethodDescriptor<?, ?>, MethodCounts> methods() {
        return Map.copyOf(methods);
    }

    public void received(long messageBytes) {
        receivedBytes.add(messageBytes);
    }

    public void sent(long messageBytes) {
        sentBytes.add(messageBytes);
    }

    public long receivedBytes() {
        return receivedBytes.sum();
    }

    public long sentBytes() {
        return sentBytes.sum();
    }

    /** Returns the user of the call that this thread passes to a service; empty without one. */
    public String currentUser() {
        return currentUser.get();
    }

    public synchronized void add(SlowRequest request) {
        slowCount++;
        slow.addFirst(request);
        if (slow.size() > KEPT_SLOW_REQUESTS) {
            slow.removeLast();
        }
    }

    /** Returns the latest {@value #KEPT_SLOW_REQUESTS} slow requests, the newest first. */
    public synchronized List<SlowRequest> slowRequests() {
        return List.copyOf(slow);
    }

    /** Returns the number of all slow requests. */
    public synchronized long slowCount() {
        return slowCount;
    }
}
