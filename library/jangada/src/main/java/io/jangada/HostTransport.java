package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.internal.Extensions;
import io.jangada.api.internal.ForwardingReceiver;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.internal.TriesAddresses;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Membership;
import io.jangada.node.SharedTransport;
import io.jangada.transport.PeerFrames;
import io.jangada.transport.wire.OutgoingFrame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * The transport of a host. A custom transport knows only the base messages, so it gets each {@link ReplicaMessage} as a
 * frame in the command of a {@link ForwardRequest}.
 *
 * @param nests whether the transport is a custom one. All hosts can receive nested messages
 */
@ReadsExtensions
record HostTransport(Transport transport, boolean nests) implements Transport {
    /** No leader has this term, so no real request has it. */
    private static final long NO_TERM = 0;

    private static final long NESTED_ID = -2;

    @Override
    public void send(GroupId group, Message message) {
        if (nests && message instanceof ReplicaMessage envelope) {
            // Only an extensible frame carries the applied index.
            byte[] frame = envelope.message() instanceof HeartbeatResponse
                    ? OutgoingFrame.extensible(group, message).toBytes()
                    : PeerFrames.encode(group, message);
            transport.send(group, new ForwardRequest(message.from(), message.to(), NO_TERM, NESTED_ID, frame));
        } else {
            transport.send(group, Extensions.formFor(transport, message));
        }
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        transport.register(group, new ForwardingReceiver(receiver) {
            @Override
            public void receive(Message message) {
                receiver.receive(unnest(message));
            }

            @Override
            public void notSent(Message message) {
                receiver.notSent(unnest(message));
            }
        });
    }

    private static Message unnest(Message message) {
        if (!(message instanceof ForwardRequest request
                && request.term() == NO_TERM
                && request.requestId() == NESTED_ID)) {
            return message;
        }
        try {
            return PeerFrames.decode(request.from(), request.to(), request.command());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot read a message of node " + request.from() + ". A transport must not change messages", e);
        }
    }

    @Override
    public void unregister(GroupId group) {
        transport.unregister(group);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        // A custom transport cannot try several addresses, so it gets only the newest ones.
        if (!nests
                || transport.getClass().isAnnotationPresent(TriesAddresses.class)
                || group.equals(SharedTransport.HOST_GROUP)) {
            transport.members(group, membership);
        }
    }

    @Override
    public void reportTraffic(MetricsListener listener) {
        transport.reportTraffic(listener);
    }

    @Override
    public CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        return transport.ask(group, address, question);
    }

    @Override
    public void close() {
        transport.close();
    }
}
