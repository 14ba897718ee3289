package io.jangada.labs;

/** Receives committed commands and snapshots from a {@link LabRaft}, in order. */
public interface ApplyChannel extends AutoCloseable {

    /** Puts a message into the channel. May wait until the consumer takes it. Returns at once after {@link #close}. */
    void put(ApplyMsg message);

    /** Closes the channel, and releases all threads that wait in it. */
    @Override
    void close();
}
