package io.jangada.coordination.client;

import io.jangada.api.ReadLevel;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.remote.RemoteClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reaches the group through the servers of its members. */
public record RemoteLink(RemoteClient<GroupAnswer> client) implements GroupLink {
    @Override
    public CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
        return client.propose(command.encode(), timeout);
    }

    /** Held queries are linearizable too, because a member that is cut off would never get their change. */
    @Override
    public CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout) {
        return client.read(ReadLevel.LINEARIZABLE, query.encode(), timeout).thenApply(GroupAnswer.CODEC::decode);
    }

    @Override
    public void close() {
        client.close();
    }
}
