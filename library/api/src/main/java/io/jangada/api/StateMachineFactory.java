package io.jangada.api;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the state machines of the groups on a host. Several threads can call it at the same time, for different
 * groups.
 *
 * @param <R> the result of a command
 */
@FunctionalInterface
public interface StateMachineFactory<R extends @Nullable Object> {
    /**
     * Returns the state machine of a group, with the data that it has stored. If it is {@link AutoCloseable}, the host
     * closes it with its node.
     */
    StateMachine<R> open(GroupId group) throws IOException;

    /** Called when the node of a group has started. An exception closes it again. The default does nothing. */
    default void started(GroupId group, RaftNode<R> node, StateMachine<R> stateMachine) {}

    /**
     * Deletes the data of a closed state machine, before its replica is removed. After a crash, {@link #open} must find
     * all of the data or none. The data may not exist. The default does nothing.
     */
    default void delete(GroupId group) throws IOException {}
}
