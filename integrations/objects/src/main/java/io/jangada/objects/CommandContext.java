package io.jangada.objects;

import java.time.Instant;
import java.util.Random;

/** The time, random numbers and events of one {@link Command}. Valid only during its call. */
public interface CommandContext {
    /**
     * Returns the time of this command, in whole milliseconds. It is equal on all members, and decreases only after a
     * restore.
     */
    Instant now();

    /** Returns random numbers that are equal on all members. They are predictable, so do not use them for secrets. */
    Random random();

    /**
     * Stores a copy of an event, for the {@link OutboxListener} of its class on the leader.
     *
     * @throws IllegalArgumentException if the event has no listener or cannot be stored, or if the events of this
     *     command exceed 16 MiB
     */
    void emit(Object event);
}
