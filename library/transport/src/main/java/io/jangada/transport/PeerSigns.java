package io.jangada.transport;

import io.jangada.core.model.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Distinguishes the end of a peer's process from the restart of a proxy, as far as that is possible. Thread-safe. */
final class PeerSigns {
    private final Map<NodeId, Integer> incoming = new ConcurrentHashMap<>();
    private volatile long connectedAtNanos = System.nanoTime();

    /** Adds 1 or -1 to the number of connections that a peer has opened. */
    void countIncoming(NodeId peer, int change) {
        incoming.merge(peer, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    /** Records that a connection to any peer has become ready. */
    void connected() {
        connectedAtNanos = System.nanoTime();
    }

    /**
     * Returns whether a peer that refuses connections is probably dead. It is not while its own connection is open, or
     * if other connections have returned since the end of that to this peer.
     */
    boolean seemsDead(NodeId peer, long endedAtNanos) {
        return !incoming.containsKey(peer) && endedAtNanos - connectedAtNanos >= 0;
    }
}
