package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.session.ResultCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The clients of all groups on a set of hosts. They share one network thread, and one connection to each host. Each
 * host runs a server from {@link RemoteServer#forHost}.
 *
 * <pre>{@code
 * try (RemoteHosts<String> hosts = RemoteClient.builder(addresses, ResultCodec.TEXT).connectToHosts()) {
 *     String result = hosts.group(new GroupId(7)).propose(command).join();
 * }
 * }</pre>
 *
 * <p>A client finds the hosts of its group, and follows the group when it starts, stops or moves. Each group has its
 * own session and its own limit of requests in progress, so a slow group does not delay the others. Thread-safe.
 *
 * @param <R> the result of a command
 */
public final class RemoteHosts<R extends @Nullable Object> implements AutoCloseable {
    private final ClientContext context;
    private final ServerLinks links;
    private final ResultCodec<R> codec;

    /** The latest client of each group. Its lock also guards {@link #closed}. */
    private final Map<GroupId, RemoteClient<R>> clients = new HashMap<>();

    private boolean closed;

    RemoteHosts(ClientContext context, ServerLinks links, ResultCodec<R> codec) {
        this.context = context;
        this.links = links;
        this.codec = codec;
    }

    /**
     * Returns the client of a group. The group may start later: requests wait for it until their deadline.
     *
     * <p>Each call returns the same client until that client is closed. Closing it ends its session and releases its
     * memory, but keeps the connections.
     *
     * @throws IllegalStateException if this object is closed
     */
    public RemoteClient<R> group(GroupId group) {
        requireNonNull(group, "group");
        synchronized (clients) {
            if (closed) {
                throw new IllegalStateException(
                        "Cannot use group " + group + ": the connections to the hosts are closed. Connect again");
            }
            RemoteClient<R> client = clients.get(group);
            if (client == null || client.isClosed()) {
                // A client that is still closing needs its router for the end of its session.
                Router router = client == null ? newRouter(group) : client.router;
                client = new RemoteClient<>(context, router, codec, this::release);
                clients.put(group, client);
            }
            return client;
        }
    }

    private Router newRouter(GroupId group) {
        Router router = new Router(context, links, group);
        context.execute(router::start);
        return router;
    }

    private void release(RemoteClient<R> client) {
        synchronized (clients) {
            if (clients.remove(client.router.group, client)) {
                context.execute(client.router::close);
            }
        }
    }

    /** Closes the clients of all groups, as {@link RemoteClient#close} does, and then the connections. */
    @Override
    public void close() {
        List<RemoteClient<R>> open;
        synchronized (clients) {
            if (closed) {
                return;
            }
            closed = true;
            open = List.copyOf(clients.values());
            clients.clear();
        }
        open.stream().map(RemoteClient::endSession).toList().forEach(CompletableFuture::join);
        context.close(links);
    }
}
