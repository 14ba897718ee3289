package io.jangada.core.replication;

import io.jangada.core.model.NodeId;

/** Converts between the id of a request and the {@linkplain io.jangada.core.model.Entry#origin origin} of its entry. */
public final class Origins {
    /** Odd, so that each node has another offset. It separates nodes even if their runs have the same random number. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private Origins() {}

    public static long of(NodeId proposer, long requestId) {
        return requestId + proposer.value() * SPREAD;
    }

    /** Returns the id that the request has if this node has proposed it. */
    public static long requestId(NodeId proposer, long origin) {
        return origin - proposer.value() * SPREAD;
    }
}
