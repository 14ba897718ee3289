package io.jangada.node.host;

/** The attitude of a host to leaderships. The codes are part of the wire format. */
enum LeaderPolicy {
    /** The host takes leaderships only by elections, by priorities, on request, or from a draining host. */
    PASSIVE(0),
    /** The host also takes leaderships from hosts that have more. */
    SPREADS(1),
    /** The host wants no leadership. */
    DRAINS(2);

    private final long code;

    LeaderPolicy(long code) {
        this.code = code;
    }

    long code() {
        return code;
    }

    /** Returns {@link #PASSIVE} for a code of a later version. */
    static LeaderPolicy of(long code) {
        for (LeaderPolicy policy : values()) {
            if (policy.code == code) {
                return policy;
            }
        }
        return PASSIVE;
    }
}
