package io.jangada.api;

/** A state machine that answers the reads of remote clients. */
public interface Queryable {
    /**
     * Returns the answer to a query, which can be any bytes. Runs on the thread that applies commands, must be short,
     * and must not change the state. An exception fails only this read.
     */
    byte[] query(byte[] query);
}
