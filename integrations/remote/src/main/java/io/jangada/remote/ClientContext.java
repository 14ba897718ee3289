package io.jangada.remote;

import io.jangada.session.SessionOptions;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The settings and the thread of a client. This one thread runs all its connections, timers and retries, and no code of
 * the user.
 *
 * @param group the name that the servers must have
 * @param forHosts whether the connections are for all groups of hosts, and not for one group
 */
record ClientContext(
        Network network,
        EventLoop loop,
        Completions completions,
        CallsInProgress calls,
        String group,
        boolean forHosts,
        SessionOptions options,
        int maxMessageBytes) {

    /** Closes the connections and ends the thread. Called by another thread. */
    void close(ServerLinks links) {
        network.orFailure(CompletableFuture.runAsync(links::close, this::execute))
                .join();
        network.close();
    }

    /** Runs a task on the thread of the client, unless that has ended. */
    void execute(Runnable task) {
        network.execute(loop, task);
    }

    Future<?> after(long delayNanos, Runnable task) {
        try {
            return loop.schedule(network.guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        } catch (Error e) {
            network.fail(e);
            throw e;
        }
    }

    /** Returns the pause after this many failures. It doubles, and is random so that clients do not retry together. */
    long backoffNanos(int failures) {
        double doubled = Math.scalb((double) options.minBackoff().toNanos(), failures - 1);
        long pause = Math.min((long) doubled, options.maxBackoff().toNanos());
        return pause - ThreadLocalRandom.current().nextLong(pause / 2 + 1);
    }
}
