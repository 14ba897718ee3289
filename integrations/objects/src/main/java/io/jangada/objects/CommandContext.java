package io.jangada.objects;

import java.time.Instant;
import java.util.Random;

/** The time, random numbers and events of one {@link Command}. Valid only during its call. */
public interface CommandContext {
    /**
     * Returns the time of this command, in whole milliseconds. It is the {@linkplain io.jangada.api.RaftNode#groupTime
     * time of the majority}. It decreases only after a restore, or if most clocks are set back by over a minute.
     */
    Instant now();

    /** Returns random numbers that are safe to store. They are predictable, so do not use them for secrets. */
    Random random();

    /**
     * Stores a copy of an event, for the {@link OutboxListener} of its class on the leader.
     *
     * @throws IllegalArgumentException if the event has no listener or cannot be stored, or if the events of this
     *     command exceed their limit
     */
    void emit(Object event);

    /**
     * Stores a copy of a registered command, which the leader runs once, at this time or later. It replaces a scheduled
     * command with the same name. If the command throws an exception, the leader logs that and removes it. After an
     * {@link Error}, such as a full heap, it runs again later.
     *
     * @param name at most 1,024 characters
     * @throws IllegalArgumentException if the command is not registered or cannot be stored
     */
    void schedule(String name, Instant time, Command<?, ?> command);

    /** Removes the scheduled command with this name, and returns whether it existed. It then never runs. */
    boolean cancel(String name);
}
