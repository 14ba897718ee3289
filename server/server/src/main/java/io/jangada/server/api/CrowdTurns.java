package io.jangada.server.api;

import io.jangada.server.net.Turns;
import io.netty.channel.EventLoop;

/**
 * Serves the streams of one event loop that have changes only for {@linkplain DeliveryQueue crowds}. After a few of
 * them, the loop serves all other calls. A stream that waits here gets later events in the same response. Used on the
 * event loop.
 */
final class CrowdTurns {
    /** The time of a turn is no limit: it excludes the writes to the sockets, which follow the turn and cost most. */
    private static final int STREAMS_PER_TURN = 16;

    private final Turns turns;
    private long served;

    CrowdTurns(EventLoop eventLoop) {
        this.turns = new Turns(eventLoop);
    }

    void add(Runnable stream) {
        turns.add(() -> {
            stream.run();
            if (++served % STREAMS_PER_TURN == 0) {
                turns.end();
            }
        });
    }
}
