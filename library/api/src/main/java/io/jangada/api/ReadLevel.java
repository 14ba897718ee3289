package io.jangada.api;

import java.time.Duration;
import java.util.Objects;

/**
 * The consistency of a read: which commands its result must include.
 *
 * @see RaftNode#read(ReadLevel, java.util.function.Supplier)
 */
public sealed interface ReadLevel {
    /**
     * The result includes every command that was acknowledged before the read, on any node. This is the default. It
     * costs one round of messages, which all waiting reads share.
     */
    ReadLevel LINEARIZABLE = new Linearizable();

    /**
     * As {@link #LINEARIZABLE}, but a leader with a valid lease answers without messages.
     *
     * <p>This is correct only if the clocks of the nodes drift apart by at most
     * {@link io.jangada.core.config.Options#clockDriftPercent}. Without
     * {@link io.jangada.core.config.Options#leaseReads}, and on followers, it equals {@link #LINEARIZABLE}.
     */
    ReadLevel LEASE = new Lease();

    /**
     * The result includes the commands that this node has applied. It can be arbitrarily old. After a restart, it
     * includes the commands that the node had applied about 50 ms before it stopped; after {@code close} of an idle
     * node, all of them. The read sends no message and needs no leader.
     */
    ReadLevel LOCAL = new Local();

    /**
     * Returns a level whose result includes every command that was acknowledged {@code maxLag} before the read, by the
     * clock of this node. The node uses a recent confirmation again, so most reads send no message.
     *
     * @throws IllegalArgumentException if {@code maxLag} is not positive
     */
    static ReadLevel boundedStale(Duration maxLag) {
        return new BoundedStale(maxLag);
    }

    /** The type of {@link #LINEARIZABLE}. */
    record Linearizable() implements ReadLevel {}

    /** The type of {@link #LEASE}. */
    record Lease() implements ReadLevel {}

    /** The type of {@link #LOCAL}. */
    record Local() implements ReadLevel {}

    /** The type of the levels that {@link #boundedStale} returns. */
    record BoundedStale(Duration maxLag) implements ReadLevel {
        public BoundedStale {
            Objects.requireNonNull(maxLag, "maxLag");
            if (maxLag.isNegative() || maxLag.isZero()) {
                throw new IllegalArgumentException(
                        "maxLag is " + maxLag + "; it must be positive. To read without lag, use LINEARIZABLE");
            }
        }
    }
}
