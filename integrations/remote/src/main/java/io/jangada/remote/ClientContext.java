package io.jangada.remote;

import io.jangada.session.SessionOptions;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The settings and the thread of a client. This one thread runs all its connections, timers and retries, and no code of
 * the user.
 */
record ClientContext(Network network, EventLoop loop, String group, SessionOptions options, int maxMessageBytes) {

    Future<?> after(long delayNanos, Runnable task) {
        return loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the pause after this many failures. It doubles, and is random so that clients do not retry together. */
    long backoffNanos(int failures) {
        double doubled = Math.scalb((double) options.minBackoff().toNanos(), failures - 1);
        long pause = Math.min((long) doubled, options.maxBackoff().toNanos());
        return pause - ThreadLocalRandom.current().nextLong(pause / 2 + 1);
    }
}
