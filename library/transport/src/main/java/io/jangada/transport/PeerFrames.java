package io.jangada.transport;

import io.jangada.api.GroupId;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.FrameDecoder;
import io.jangada.transport.wire.FrameLayout;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.OutgoingFrame;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes messages in the peer protocol (docs/internals/formats/wire.md), for other transports than
 * {@link TcpTransport}. Stateless and thread-safe.
 *
 * <p>An {@link io.jangada.core.message.ExtensionMessage} has the frame of its base message, and is decoded as that
 * message. The node that receives it restores the type. A {@link io.jangada.core.message.ReplicaMessage} keeps its
 * type.
 */
public final class PeerFrames {
    private PeerFrames() {}

    /** Returns the frame of a message. */
    public static byte[] encode(GroupId group, Message message) {
        return OutgoingFrame.of(group, message).toBytes();
    }

    /**
     * Returns the message in a frame.
     *
     * @param from the sender that the frame must name
     * @param to the receiver that the frame must name
     * @throws IOException if no node of this version sends such bytes; the message contains the invalid value
     */
    public static Message decode(NodeId from, NodeId to, byte[] frame) throws IOException {
        ByteBuffer source = ByteBuffer.wrap(frame);
        if (frame.length < FrameLayout.OVERHEAD_BYTES) {
            throw new IOException("a frame of " + frame.length + " bytes; the smallest possible one has "
                    + FrameLayout.OVERHEAD_BYTES);
        }
        try {
            if (FrameLayout.sizeOf(source.getInt(0), Integer.MAX_VALUE) != frame.length) {
                throw new IOException("a frame of " + frame.length + " bytes has another length in its length field");
            }
            return ExtensionCodec.encode(
                    new FrameDecoder(from, to).decode(source).message());
        } catch (MalformedFrameException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
