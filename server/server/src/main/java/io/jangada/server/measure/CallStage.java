package io.jangada.server.measure;

import java.util.Locale;

/** A part of the time of a call. */
public enum CallStage {
    /** The request arrives, and waits for its turn and for memory. */
    RECEIVE,
    /** The service checks the request, or does work that has no other stage. */
    EXECUTE,
    /** The command waits for a leader, becomes durable on a majority, and is applied. */
    COMMIT,
    /** A linearizable read waits until a majority confirms the leader, and this member has applied its entries. */
    CONFIRM,
    /** The call waits for a thread and for memory, and reads the store. */
    READ,
    /** The response waits for the thread of the connection, and is encoded. */
    RESPOND;

    /** Returns the name in the log. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
