package io.jangada.labs;

/**
 * The result of {@link LabRaft#start}.
 *
 * @param index the number that the command will have if it is committed; 0 if this server is not the leader
 * @param term the current term
 * @param isLeader whether this server considers itself the leader and has accepted the command
 */
public record Start(long index, long term, boolean isLeader) {}
