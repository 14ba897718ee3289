package io.jangada.coordination.client;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The way from an instance to the group. Futures can complete on any thread. */
public interface GroupLink extends AutoCloseable {
    /** Executes a command at most once. Repeats it in a session until it has an answer or the time is over. */
    CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout);

    /** Answers a query. The answer is linearizable, except that of a held query, which can be late. */
    CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout);

    @Override
    void close();
}
