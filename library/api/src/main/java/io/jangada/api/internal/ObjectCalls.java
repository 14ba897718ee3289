package io.jangada.api.internal;

import io.jangada.api.RaftNode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Answers an administrator for a replicated object. The modules of both sides do not depend on each other. */
public abstract class ObjectCalls {
    private static final Map<RaftNode<?>, ObjectCalls> RUNNING = new ConcurrentHashMap<>();

    /** Returns the handler of a node, if the node belongs to a running object. */
    public static Optional<ObjectCalls> of(RaftNode<?> node) {
        return Optional.ofNullable(RUNNING.get(node));
    }

    /** Removes the handler of a closed node. */
    public static void remove(RaftNode<?> node) {
        RUNNING.remove(node);
    }

    /** Makes this the handler of a node. */
    public final void addTo(RaftNode<?> node) {
        RUNNING.put(node, this);
    }

    /** Returns the reply to a request of {@code jangada object}. The caller may read and change all data. */
    public abstract CompletableFuture<byte[]> answer(byte[] request);
}
