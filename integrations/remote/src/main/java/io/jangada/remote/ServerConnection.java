package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameType;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connection of a server to one client. It checks the greeting and the limits, and sends replies. */
final class ServerConnection extends Connection {
    private final ServerContext server;
    private final MemoryBudget.Share memory;
    private final LoopQueue<Reply> replies;
    private final Runnable updateViews = this::updateViews;

    /** The watched groups whose current view the client lacks. Guarded by its own lock, because nodes add to it. */
    private final Set<GroupId> changedViews = new LinkedHashSet<>();

    /** The reads without a reply, by their request numbers. */
    private final Map<Long, ServedRead> reads = new HashMap<>();

    /** The version of the protocol; 0 before the greeting. */
    private int version;

    private boolean watches;

    /** The group of the following requests. */
    private @Nullable GroupId selected;

    /** The node for the request that is arriving; null between requests. */
    private @Nullable GroupService arrivingFor;

    /** The memory reserved for the request that is arriving. */
    private long arrivingBytes;

    private record Reply(long request, FrameBody body, long reservedBytes) {}

    ServerConnection(Channel channel, Network network, ServerContext server) {
        super(channel, network);
        this.server = server;
        this.memory = server.memory.newShare();
        this.replies = new LoopQueue<>(network, channel.eventLoop(), reply -> {
            reads.remove(reply.request());
            send(reply.request(), reply.body(), reply.reservedBytes());
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (server.add(this)) {
            setIdleTimeout(server.limits.idleTimeout());
            // Otherwise, the first byte of the client must show whether to encrypt it.
            if (!network.acceptsBoth()) {
                sendPreface();
            }
        } else {
            end("it exceeds maxConnections, which is " + server.limits.maxConnections()
                    + ". Share one client in each program, or raise the limit");
        }
    }

    @Override
    public boolean admit(FrameType type, long request, int bodyBytes) throws ProtocolException {
        if (hasEnded()) {
            return false;
        }
        boolean expected = switch (type) {
            case HELLO -> version == 0;
            case PING -> version != 0;
            case SELECT, WATCH -> version == FrameType.HOST_VERSION;
            case COMMAND -> version == FrameType.GROUP_VERSION;
            case GROUP_COMMAND -> version == FrameType.HOST_VERSION && selected != null;
            case QUERY -> selected != null;
            case WELCOME, REFUSAL, VIEW, RESULT, SESSION, FAILURE, GROUP_VIEW, GROUP_LEFT, GROUP_SESSION -> false;
        };
        if (!expected) {
            throw new ProtocolException("it sent an unexpected frame " + type);
        }
        boolean isRequest = type == FrameType.COMMAND || type == FrameType.GROUP_COMMAND || type == FrameType.QUERY;
        return !isRequest || admitRequest(type, request, bodyBytes);
    }

    private boolean admitRequest(FrameType type, long request, int bodyBytes) {
        int bytes = type.payloadBytes(bodyBytes);
        int limit = server.limits.maxMessageBytes();
        if (bytes > limit) {
            String reason = RemoteArguments.tooLarge("request", bytes, "server", limit);
            send(request, new FrameBody.Failure(FailureKind.TOO_LARGE, reason));
            return false;
        }
        GroupService service = server.services.find(requireNonNull(selected));
        if (service == null) {
            send(request, new FrameBody.Failure(FailureKind.UNAVAILABLE, "This server runs no node of the group"));
            return false;
        }
        if (!memory.admit(service.group, MemoryBudget.costOf(bytes))) {
            send(request, noMemory(FailureKind.OVERLOADED));
            return false;
        }
        arrivingFor = service;
        arrivingBytes = MemoryBudget.costOf(bytes);
        return true;
    }

    @Override
    void handle(long request, FrameBody message) throws ProtocolException {
        if (message instanceof FrameBody.Command command) {
            // If the result does not fit into memory, the command has still taken effect. A retry gets its result.
            requireNonNull(arrivingFor).requests.propose(command, replyTo(request, FailureKind.UNKNOWN));
        } else if (message instanceof FrameBody.GroupCommand command) {
            requireNonNull(arrivingFor).requests.propose(command, replyTo(request, FailureKind.UNKNOWN));
        } else if (message instanceof FrameBody.Select select) {
            selected = select.group();
        } else if (message instanceof FrameBody.Query query) {
            Consumer<FrameBody> client = replyTo(request, FailureKind.OVERLOADED);
            reads.put(request, requireNonNull(arrivingFor).requests.read(query, client));
        } else if (message instanceof FrameBody.Watch watch) {
            sendView(watch.group());
        } else if (message instanceof FrameBody.Hello hello) {
            greet(hello);
        } else {
            pinged(request);
        }
        // After an exception, the end of the connection releases the memory of the request.
        arrivingFor = null;
    }

    private void pinged(long request) {
        if (request == 0) {
            reads.values().forEach(ServedRead::failIfStalled);
        } else if (reads.containsKey(request)) {
            reads.get(request).cancel();
        }
        send(0, new FrameBody.Ping());
    }

    private void greet(FrameBody.Hello hello) {
        int highest = server.forHost ? FrameType.HOST_VERSION : FrameType.GROUP_VERSION;
        GroupId named = server.groupNamed(hello.group());
        if (!offers(hello, FrameType.GROUP_VERSION) && !offers(hello, highest)) {
            refuse("the server speaks version " + highest + " of the protocol, and the client "
                    + hello.lowestVersion() + " to " + hello.highestVersion() + ". "
                    + (server.forHost ? "" : "A RemoteHosts needs a server from RemoteServer.forHost. ")
                    + "Update the older program");
        } else if (named != null && offers(hello, FrameType.GROUP_VERSION)) {
            greetForGroup(named);
        } else if (!hello.group().equals(server.group)) {
            refuse("the server belongs to the group \"" + server.group
                    + "\", and the client names another one. Correct its addresses or its group");
        } else {
            welcome(highest, NodeId.NONE);
        }
    }

    private static boolean offers(FrameBody.Hello hello, int version) {
        return hello.lowestVersion() <= version && version <= hello.highestVersion();
    }

    private void greetForGroup(GroupId group) {
        GroupService service = server.services.find(group);
        if (service == null) {
            refuse("the server runs no node of the group. Start the node, or use the other members");
        } else {
            selected = group;
            welcome(FrameType.GROUP_VERSION, service.self);
            updateView(group);
        }
    }

    private void welcome(int chosenVersion, NodeId self) {
        version = chosenVersion;
        send(0, new FrameBody.Welcome(version, self, (int)
                server.limits.idleTimeout().toMillis()));
    }

    private void refuse(String reason) {
        send(0, new FrameBody.Refusal(reason));
        end(reason);
    }

    /** Returns the receiver of a reply. The memory stays reserved until it arrives, even if the connection ends. */
    private Consumer<FrameBody> replyTo(long request, FailureKind withoutMemory) {
        GroupId group = requireNonNull(arrivingFor).group;
        long requestBytes = arrivingBytes;
        return reply -> {
            try {
                long replyBytes = MemoryBudget.costOf(
                        reply instanceof FrameBody.Result result
                                ? result.payload().bytes().length
                                : 0);
                if (memory.exchange(group, requestBytes, replyBytes)) {
                    replies.add(new Reply(request, reply, replyBytes));
                } else {
                    replies.add(new Reply(request, noMemory(withoutMemory), requestBytes));
                }
            } catch (Error e) {
                network.fail(e);
            }
        };
    }

    @Override
    void onSent(long reservedBytes) {
        memory.release(reservedBytes);
    }

    private FrameBody noMemory(FailureKind kind) {
        return new FrameBody.Failure(
                kind,
                "Requests and results exceed maxPendingBytes (" + server.limits.maxPendingBytes()
                        + "), or the part of it for this client or group. Send fewer at a time, or raise the limit");
    }

    /** Sends the current view of a watched group soon. Thread-safe. */
    void viewChanged(GroupId group) {
        synchronized (changedViews) {
            if (changedViews.add(group) && changedViews.size() == 1) {
                network.execute(channel.eventLoop(), updateViews);
            }
        }
    }

    /** Sends the changed views while the client reads. */
    private void updateViews() {
        while (channel.isWritable() && !hasEnded()) {
            GroupId group;
            synchronized (changedViews) {
                if (changedViews.isEmpty()) {
                    return;
                }
                group = changedViews.iterator().next();
                changedViews.remove(group);
            }
            updateView(group);
        }
    }

    private void updateView(GroupId group) {
        if (sendView(group)) {
            return;
        }
        if (version == FrameType.HOST_VERSION) {
            send(0, new FrameBody.GroupLeft(group));
        } else {
            end(null);
        }
    }

    /** Sends the current view of a group and watches it. Returns false if no node of the group runs here. */
    private boolean sendView(GroupId group) {
        GroupService service = server.services.find(group);
        FrameBody.View view = service == null ? null : service.watch(this);
        if (service == null || view == null) {
            return false;
        }
        watches = true;
        send(0, version == FrameType.HOST_VERSION ? new FrameBody.GroupView(group, service.self, view) : view);
        return true;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // A client that reads no replies must not cause more of them. The idle timeout then ends its connection.
        channel.config().setAutoRead(channel.isWritable());
        updateViews();
    }

    @Override
    void onEnd(@Nullable String problem) {
        if (arrivingFor != null) {
            memory.exchange(arrivingFor.group, arrivingBytes, 0);
            arrivingFor = null;
        }
        reads.values().forEach(ServedRead::cancel);
        if (watches) {
            server.services.unwatch(this);
        }
        server.connections.remove(this);
        if (problem != null) {
            server.report(channel, problem);
        }
    }
}
