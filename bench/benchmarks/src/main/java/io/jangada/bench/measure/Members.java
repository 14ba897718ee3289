package io.jangada.bench.measure;

import java.io.IOException;
import java.time.Duration;

/** Three running members of a server or a library, numbered from 0. Only {@link #call} is thread-safe. */
public interface Members extends AutoCloseable {
    int COUNT = 3;

    /** A request of a client. A read is linearizable. */
    enum Request {
        WRITE,
        READ
    }

    /** Returns the current leader. */
    int leader() throws IOException;

    /** Sends a request to a member, and returns whether it has succeeded in time. */
    boolean call(int member, Request request, Duration timeout);

    ProcessHandle process(int member);

    /** Stops a member in the orderly way, and waits for its exit. */
    void stop(int member) throws IOException;

    /** Starts a member that has exited. */
    void restart(int member) throws IOException;

    @Override
    void close() throws IOException;
}
