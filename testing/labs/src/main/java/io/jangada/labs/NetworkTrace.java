package io.jangada.labs;

import io.jangada.labs.trace.LabTrace;
import io.jangada.labs.trace.TraceEvent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the messages between servers in a trace. Messages of clients are omitted, because clients have no column
 * there.
 */
final class NetworkTrace {
    private static final long NOT_TRACED = 0;

    private final LabTrace trace;
    private final LabTime time;
    private final AtomicLong last = new AtomicLong(NOT_TRACED);

    NetworkTrace(LabTrace trace, LabTime time) {
        this.trace = trace;
        this.time = time;
    }

    /** Records that a request or reply is sent. Returns its number, to be passed to the other methods. */
    long sent(int from, int to, Rpc message) {
        if (!trace.isOn() || from < 0 || to < 0 || message.bytes().length == 0) {
            return NOT_TRACED;
        }
        long number = last.incrementAndGet();
        trace.record(new TraceEvent.Sent(
                time.elapsedNanos(), number, from, to, message.kind(), message.text(), message.bytes().length));
        return number;
    }

    /** Records that the message has arrived. */
    void delivered(long message) {
        if (message != NOT_TRACED) {
            trace.record(new TraceEvent.Delivered(time.elapsedNanos(), message));
        }
    }

    /** Records that the message is lost. */
    void lost(long message, String why) {
        if (message != NOT_TRACED) {
            trace.record(new TraceEvent.Lost(time.elapsedNanos(), message, why));
        }
    }
}
