package io.jangada.labs.trace;

/**
 * An event of a run, with its time in nanoseconds since the start of the run. Servers are numbered from 0. Immutable.
 */
public sealed interface TraceEvent {

    /** Returns the time of the event, in nanoseconds since the start of the run. */
    long atNanos();

    /**
     * A server has sent a message.
     *
     * @param message the unique number of the message; a message that is sent twice has two numbers
     * @param from the sending server
     * @param to the receiving server
     * @param kind the type of the message, used for colours and filters, for example {@code AppendRequest}
     * @param text a short description of the content
     * @param bytes the encoded size
     */
    record Sent(long atNanos, long message, int from, int to, String kind, String text, int bytes)
            implements TraceEvent {
        public Sent {
            requireTime(atNanos);
            requireServer(from);
            requireServer(to);
        }
    }

    /** A message has arrived. */
    record Delivered(long atNanos, long message) implements TraceEvent {
        public Delivered {
            requireTime(atNanos);
        }
    }

    /** A message was lost, for this reason. */
    record Lost(long atNanos, long message, String why) implements TraceEvent {
        public Lost {
            requireTime(atNanos);
        }
    }

    /**
     * A server has changed its role or term.
     *
     * @param role {@code FOLLOWER}, {@code PRE_CANDIDATE}, {@code CANDIDATE} or {@code LEADER}
     */
    record Role(long atNanos, int server, String role, long term) implements TraceEvent {
        public Role {
            requireTime(atNanos);
            requireServer(server);
        }
    }

    /** The commit index and the applied index of a server. */
    record Progress(long atNanos, int server, long commit, long applied) implements TraceEvent {
        public Progress {
            requireTime(atNanos);
            requireServer(server);
        }
    }

    /** A server was started, crashed, connected or disconnected. */
    record Life(long atNanos, int server, Change change) implements TraceEvent {
        public Life {
            requireTime(atNanos);
            requireServer(server);
        }
    }

    /** A note of the scenario: a step, a check or a failure. */
    record Note(long atNanos, String text) implements TraceEvent {
        public Note {
            requireTime(atNanos);
        }
    }

    /** The changes of a server that the scenario makes. */
    enum Change {
        /** The server runs with the state on its disk. It is not connected yet. */
        STARTED,
        /** The server is stopped. */
        CRASHED,
        /** The server can send and receive messages. */
        CONNECTED,
        /** The server cannot send or receive messages. */
        DISCONNECTED
    }

    private static void requireTime(long atNanos) {
        if (atNanos < 0) {
            throw new IllegalArgumentException("atNanos is " + atNanos
                    + "; the time of an event counts from the start of the run and must be 0 or more");
        }
    }

    private static void requireServer(int server) {
        if (server < 0) {
            throw new IllegalArgumentException("there is no server " + server + ": servers are numbered from 0");
        }
    }
}
