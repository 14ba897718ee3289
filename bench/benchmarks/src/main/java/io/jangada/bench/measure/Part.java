package io.jangada.bench.measure;

import java.util.Locale;

/** The parts of a comparison that can be selected. */
public enum Part {
    CLOSED,
    OPEN,
    FOLLOWER,
    REMOTE,
    IDLE,
    PUT,
    RANGE,
    TXN,
    /** Selects each {@code KubernetesLoad}. */
    KUBERNETES,
    UPDATE,
    UPDATE_1,
    GET,
    GET_1,
    LIST,
    PAGE,
    COUNT,
    FIRST_PAGE,
    LEASE,
    SMALL_PUT,
    STEADY,
    FOOTPRINT,
    COUNTERS,
    LARGE,
    ARCHIVE,
    RESTORE;

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
