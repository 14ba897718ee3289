package io.jangada.labs;

import io.jangada.labs.trace.LabTrace;
import io.jangada.testkit.sim.SimRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The network of the labs. It carries calls from ends to servers, and loses, delays and counts them by the rules of the
 * course:
 *
 * <ul>
 *   <li>A call on a disabled end, or to a server that does not exist, fails after up to 100 ms, or 7 s with long
 *       delays.
 *   <li>An unreliable network delays each request by up to 26 ms, and loses a tenth of the requests and of the replies.
 *   <li>With long reordering, two thirds of the replies are delayed by 0.2 to 2.2 s.
 *   <li>If the end is disabled or the server replaced while the handler runs, the call fails within 100 ms and its
 *       reply is lost. A delayed reply still arrives.
 * </ul>
 *
 * Thread-safe. Handlers and callbacks run without a lock.
 */
public final class LabNetwork {
    private static final long CHECK_MILLIS = 100;

    private final LabTime time;
    private final SimRandom seeds;
    private final SimRandom chance;
    private final NetworkTrace trace;
    private final Map<String, String> connections = new HashMap<>();
    private final Map<String, Boolean> enabled = new HashMap<>();
    private final Map<String, Server> servers = new HashMap<>();
    private boolean reliable = true;
    private boolean longDelays;
    private boolean longReordering;
    private long totalCount;
    private long totalBytes;

    /** A registered server. Registering the same name again creates another one. */
    private static final class Server {
        final RpcHandler handler;
        int count;

        Server(RpcHandler handler) {
            this.handler = handler;
        }
    }

    /** Creates a network without ends and servers. {@code seeds} is the source of all random numbers. */
    public LabNetwork(LabTime time, SimRandom seeds, LabTrace trace) {
        this.time = time;
        this.seeds = seeds;
        this.chance = seeds.fork("network");
        this.trace = new NetworkTrace(trace, time);
    }

    /** Returns the time of this network. */
    public LabTime time() {
        return time;
    }

    /** Returns a source of random numbers for this purpose, the same in each run with the same seed. */
    public SimRandom chance(String purpose) {
        return seeds.fork(purpose);
    }

    /**
     * Creates an end that is disabled and not connected.
     *
     * @param name the unique name of the end
     * @param from the calling server, for the trace, or {@link ClientEnd#NO_SERVER}
     * @param to the called server, for the trace, or {@link ClientEnd#NO_SERVER}
     */
    public synchronized ClientEnd makeEnd(String name, int from, int to) {
        if (enabled.containsKey(name)) {
            throw new IllegalArgumentException(
                    "an end named " + name + " exists already; each end needs a unique name");
        }
        enabled.put(name, false);
        return new ClientEnd(this, name, from, to);
    }

    /** Connects the end permanently to the server with this name. */
    public synchronized void connect(String end, String server) {
        connections.put(end, server);
    }

    /** Enables or disables calls on this end. */
    public synchronized void enable(String end, boolean isEnabled) {
        enabled.put(end, isEnabled);
    }

    /** Removes an end. */
    public synchronized void deleteEnd(String end) {
        enabled.remove(end);
        connections.remove(end);
    }

    /** Registers a server, or replaces the one with this name. */
    public synchronized void addServer(String name, RpcHandler handler) {
        servers.put(name, new Server(handler));
    }

    /** Removes the server with this name. */
    public synchronized void deleteServer(String name) {
        servers.remove(name);
    }

    public synchronized void setReliable(boolean isReliable) {
        reliable = isReliable;
    }

    public synchronized void setLongDelays(boolean areLong) {
        longDelays = areLong;
    }

    public synchronized void setLongReordering(boolean isLong) {
        longReordering = isLong;
    }

    /** Returns the number of requests that the current server with this name has received. */
    public synchronized int count(String server) {
        Server present = servers.get(server);
        return present == null ? 0 : present.count;
    }

    /** Returns the number of calls, including lost ones. */
    public synchronized long totalCount() {
        return totalCount;
    }

    /** Returns the total size in bytes of all requests and of the replies that have arrived. */
    public synchronized long totalBytes() {
        return totalBytes;
    }

    CompletableFuture<Optional<Rpc>> call(ClientEnd end, Rpc request) {
        Call call;
        long delay;
        synchronized (this) {
            totalCount++;
            totalBytes += request.bytes().length;
            call = new Call(end, request, serverOf(end), reliable, longReordering);
            delay = delayOf(call);
        }
        // Without the lock: in real time, hop() runs the handler at once.
        if (call.server == null) {
            later(delay, () -> call.lose(end.from() == ClientEnd.NO_SERVER ? "no server" : "disconnected"));
        } else if (call.isReliable) {
            time.hop(call::arrive);
        } else {
            later(delay, call::arrive);
        }
        return call.result;
    }

    private long delayOf(Call call) {
        if (call.server == null) {
            return chance.between(0, longDelays ? 6_999 : 99);
        }
        return call.isReliable ? 0 : chance.between(0, 26);
    }

    private @Nullable Server serverOf(ClientEnd end) {
        String server = connections.get(end.name());
        return server != null && Boolean.TRUE.equals(enabled.get(end.name())) ? servers.get(server) : null;
    }

    private LabTime.Alarm later(long millis, Runnable action) {
        return time.after(TimeUnit.MILLISECONDS.toNanos(millis), action);
    }

    private synchronized <T> T locked(Supplier<T> action) {
        return action.get();
    }

    /** One call. It uses the network's settings at its start. */
    private final class Call {
        private final ClientEnd end;
        private final Rpc request;
        private final @Nullable Server server;
        private final boolean isReliable;
        private final boolean reorders;
        private final long number;
        private final CompletableFuture<Optional<Rpc>> result = new CompletableFuture<>();
        /** True if the handler has answered or the call has failed. Guarded by the network's lock. */
        private boolean handled;
        /** The next check whether the end is still connected. Guarded by the network's lock. */
        private LabTime.@Nullable Alarm look;

        Call(ClientEnd end, Rpc request, @Nullable Server server, boolean isReliable, boolean reorders) {
            this.end = end;
            this.request = request;
            this.server = server;
            this.isReliable = isReliable;
            this.reorders = reorders;
            this.number = trace.sent(end.from(), end.to(), request);
        }

        private boolean isDropped() {
            return !isReliable && chance.chance(0.1);
        }

        void arrive() {
            Server target = server;
            if (target == null) {
                throw new IllegalStateException("a request has arrived without a server");
            }
            boolean dropped = locked(() -> {
                boolean drop = isDropped();
                target.count += drop ? 0 : 1;
                return drop;
            });
            if (dropped) {
                lose("request lost");
                return;
            }
            trace.delivered(number);
            target.handler.handle(end.from(), request, this::answered);
            watch();
        }

        /** Checks the connection regularly: the caller must detect a disconnect even if the handler never answers. */
        private void watch() {
            if (!locked(() -> handled)) {
                LabTime.Alarm next = later(CHECK_MILLIS, () -> {
                    if (!isCut()) {
                        watch();
                    } else if (endHandling()) {
                        result.complete(Optional.empty());
                    }
                });
                locked(() -> look = next);
            }
        }

        /** Ends the handling of this call. Returns true for the first caller: the answer or the disconnect. */
        private boolean endHandling() {
            LabTime.Alarm pending;
            boolean first;
            synchronized (LabNetwork.this) {
                first = !handled;
                handled = true;
                pending = look;
            }
            // Otherwise nearly every call would wake the timer thread once more.
            if (pending != null) {
                pending.cancel();
            }
            return first;
        }

        private boolean isCut() {
            return locked(() -> serverOf(end) != server);
        }

        private void answered(Rpc reply) {
            if (!endHandling()) {
                return;
            }
            long replyNumber = trace.sent(end.to(), end.from(), reply);
            if (isCut()) {
                loseReply(replyNumber, "disconnected");
            } else if (locked(this::isDropped)) {
                loseReply(replyNumber, "reply lost");
            } else if (locked(() -> reorders && chance.chance(600.0 / 900.0))) {
                later(
                        locked(() -> 200 + chance.between(0, chance.between(0, 1_999))),
                        () -> deliver(reply, replyNumber));
            } else {
                time.hop(() -> comeBack(reply, replyNumber));
            }
        }

        /**
         * An undelayed reply arrives as soon as the previous check has passed, so the connection is checked again on
         * arrival.
         */
        private void comeBack(Rpc reply, long replyNumber) {
            if (isCut()) {
                loseReply(replyNumber, "disconnected");
            } else {
                deliver(reply, replyNumber);
            }
        }

        private void loseReply(long replyNumber, String why) {
            trace.lost(replyNumber, why);
            result.complete(Optional.empty());
        }

        private void deliver(Rpc reply, long replyNumber) {
            locked(() -> totalBytes += reply.bytes().length);
            trace.delivered(replyNumber);
            result.complete(Optional.of(reply));
        }

        void lose(String why) {
            trace.lost(number, why);
            result.complete(Optional.empty());
        }
    }
}
