package io.jangada.remote;

import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FailureKind;
import io.jangada.remote.wire.FrameBody;
import io.jangada.remote.wire.FrameType;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.ProtocolException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The connection of a server to one client. It checks the greeting and the limits, and sends replies. */
final class ServerConnection extends Connection {
    private final ServerContext server;
    private final MemoryBudget.Share memory;
    private boolean welcomed;
    private FrameBody.@Nullable View sentView;

    /** The memory reserved for the request that is arriving. */
    private long arrivingBytes;

    ServerConnection(Channel channel, Network network, ServerContext server) {
        super(channel, network);
        this.server = server;
        this.memory = server.memory.newShare();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (server.add(this)) {
            setIdleTimeout(server.limits.idleTimeout());
            sendPreface();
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
        if (type == (welcomed ? FrameType.PING : FrameType.HELLO)) {
            return true;
        }
        if (!welcomed || (type != FrameType.COMMAND && type != FrameType.QUERY)) {
            throw new ProtocolException("it sent an unexpected frame " + type);
        }
        int bytes = type.payloadBytes(bodyBytes);
        int limit = server.limits.maxMessageBytes();
        if (bytes > limit) {
            String reason = RemoteArguments.tooLarge("request", bytes, "server", limit);
            send(request, new FrameBody.Failure(FailureKind.TOO_LARGE, reason));
            return false;
        }
        if (!memory.reserve(MemoryBudget.costOf(bytes))) {
            send(request, noMemory(FailureKind.OVERLOADED));
            return false;
        }
        arrivingBytes = MemoryBudget.costOf(bytes);
        return true;
    }

    @Override
    void handle(long request, FrameBody message) throws ProtocolException {
        if (message instanceof FrameBody.Command command) {
            // If the result does not fit into memory, the command has still taken effect. A retry gets its result.
            replyLater(request, server.requests.propose(command), FailureKind.UNKNOWN);
        } else if (message instanceof FrameBody.Query query) {
            replyLater(request, server.requests.read(query), FailureKind.OVERLOADED);
        } else if (message instanceof FrameBody.Hello hello) {
            greet(hello);
        } else {
            send(0, new FrameBody.Ping());
        }
    }

    private void greet(FrameBody.Hello hello) {
        if (hello.lowestVersion() > FrameType.VERSION || hello.highestVersion() < FrameType.VERSION) {
            refuse("the server speaks version " + FrameType.VERSION + " of the protocol, and the client "
                    + hello.lowestVersion() + " to " + hello.highestVersion() + ". Update the older program");
        } else if (!hello.group().equals(server.group)) {
            refuse("the server belongs to the group \"" + server.group
                    + "\", and the client names another one. Correct its addresses or its group");
        } else {
            welcomed = true;
            NodeId self = server.requests.node().status().raft().self();
            int idleMillis = (int) server.limits.idleTimeout().toMillis();
            send(0, new FrameBody.Welcome(FrameType.VERSION, self, idleMillis));
            sendView();
        }
    }

    private void refuse(String reason) {
        send(0, new FrameBody.Refusal(reason));
        end(reason);
    }

    /** Sends a reply when it is ready. The memory stays reserved until then, even if the connection ends. */
    private void replyLater(long request, CompletableFuture<FrameBody> future, FailureKind withoutMemory) {
        long requestBytes = arrivingBytes;
        arrivingBytes = 0;
        future.thenAccept(reply -> {
            long replyBytes = MemoryBudget.costOf(
                    reply instanceof FrameBody.Result result ? result.payload().bytes().length : 0);
            if (memory.reserve(replyBytes - requestBytes)) {
                reply(request, reply, replyBytes);
            } else {
                reply(request, noMemory(withoutMemory), requestBytes);
            }
        });
    }

    private void reply(long request, FrameBody reply, long reservedBytes) {
        Network.runUnlessClosed(
                channel.eventLoop(), () -> write(request, reply).addListener(sent -> memory.release(reservedBytes)));
    }

    private FrameBody noMemory(FailureKind kind) {
        return new FrameBody.Failure(
                kind,
                "Requests and results exceed maxPendingBytes (" + server.limits.maxPendingBytes()
                        + "), or a quarter of it for this client. Send fewer at a time, or raise the limit");
    }

    /** Sends the current view, unless the client has it or does not read. */
    void sendView() {
        FrameBody.View view = server.view();
        if (welcomed && channel.isWritable() && !view.equals(sentView)) {
            sentView = view;
            send(0, view);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // A client that reads no replies must not cause more of them. The idle timeout then ends its connection.
        channel.config().setAutoRead(channel.isWritable());
        sendView();
    }

    @Override
    void onEnd(@Nullable String problem) {
        memory.release(arrivingBytes);
        arrivingBytes = 0;
        server.connections.remove(this);
        if (problem != null) {
            server.report(channel, problem);
        }
    }
}
