package io.jangada.objects;

import java.time.Duration;
import java.time.Instant;
import java.util.Random;

/** The time, random numbers, events and scheduled commands of one {@link Command}. Valid only during its call. */
public interface CommandContext {
    /**
     * Returns the time of this command, in whole milliseconds. It is the {@linkplain io.jangada.api.RaftNode#groupTime
     * time of the majority}. It decreases only after a restore, or if most clocks are set back by over a minute.
     */
    Instant now();

    /** Returns random numbers that are safe to store and cannot be guessed. */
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
     * command with the same name. If the command fails, it runs again after growing pauses, until it succeeds or is
     * cancelled.
     *
     * @param name at most 1,024 characters
     * @throws IllegalArgumentException if the command is not registered or cannot be stored
     */
    void schedule(String name, Instant time, Command<?, ?> command);

    /**
     * Schedules a command that repeats, first after one period. If a command with this name already repeats with this
     * period, the new one takes over its times. So a program can call this at each start.
     *
     * @see #every(String, Instant, Duration, Command)
     */
    default void every(String name, Duration period, Command<?, ?> command) {
        throw new UnsupportedOperationException("This context cannot repeat commands. Implement every");
    }

    /**
     * Schedules a command for the first time and for each period after it, as {@link #schedule} does for one time. It
     * skips the times that have already passed. If the leader misses several later ones, the command runs once for
     * them. The command can cancel or replace itself by its name.
     *
     * @param period whole milliseconds, from one millisecond to 100 years
     */
    default void every(String name, Instant first, Duration period, Command<?, ?> command) {
        throw new UnsupportedOperationException("This context cannot repeat commands. Implement every");
    }

    /**
     * Starts a registered job after this command. Until its end, the job is a scheduled command with this name.
     *
     * @throws IllegalStateException if the name is in use, because a second start would visit rows twice
     */
    default void forEachRow(String name, RowJob<?, ?, ?> job) {
        throw new UnsupportedOperationException("This context cannot run jobs. Implement forEachRow");
    }

    /** Removes the scheduled command or job with this name, and returns whether it existed. It then never runs. */
    boolean cancel(String name);
}
