package io.jangada.transport.wire;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The greeting of a dialer, which is the first message on a connection.
 *
 * @param kindCode the requested {@link ConnectionKind}; may be one that this version does not know
 * @param sender the node that connects
 * @param receiver the node that the dialer wants to reach
 * @param incarnation the incarnation of the dialer, or 0
 * @param address the address of the dialer as "host:port", for a responder that does not know it; may be empty
 */
public record Greeting(
        int kindCode, ClusterId cluster, NodeId sender, NodeId receiver, long incarnation, String address) {

    /** The size in bytes of a greeting without an address. */
    public static final int MIN_BYTES = 44;

    /** The maximum size of the address in bytes: the longest host name, a port, and brackets. */
    public static final int MAX_ADDRESS_BYTES = 300;

    /** The first two bytes of a TLS connection. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int ADDRESS_LENGTH_AT = 6;
    private static final int ADDRESS_AT = 40;

    /** The code of a look-up. It is no {@link ConnectionKind}, because no messages follow. */
    private static final int LOOKUP = 2;

    private static final int QUESTION = 3;
    private static final int MAX_QUESTION_BYTES = 64 << 10;

    /** Returns the greeting of a node that knows no ids yet, and asks for the members. */
    public static Greeting lookup(String address) {
        return new Greeting(LOOKUP, new ClusterId(0), NodeId.NONE, NodeId.NONE, 0, address);
    }

    /**
     * Returns the greeting before a question. The fields of the receiver and the incarnation have its group and size.
     */
    public static Greeting question(GroupId group, int bytes, String address) {
        return new Greeting(QUESTION, new ClusterId(0), NodeId.NONE, new NodeId(group.value()), bytes, address);
    }

    /** Returns the size of the question that follows this greeting; 0 if there is none, or if it is too large. */
    public int questionBytes() {
        boolean asks = kindCode == QUESTION && sender.isNone();
        return asks && incarnation > 0 && incarnation <= MAX_QUESTION_BYTES ? (int) incarnation : 0;
    }

    /** Returns whether the dialer asks for a {@link MembersAnswer}. */
    public boolean isLookup() {
        return kindCode == LOOKUP && sender.isNone();
    }

    /**
     * Returns the encoded greeting.
     *
     * @throws IllegalArgumentException if the address is longer than {@link #MAX_ADDRESS_BYTES}
     */
    public byte[] encode() {
        byte[] text = address.getBytes(StandardCharsets.UTF_8);
        if (text.length > MAX_ADDRESS_BYTES) {
            throw new IllegalArgumentException("the address of this node for its peers has " + text.length
                    + " bytes; at most " + MAX_ADDRESS_BYTES + " are allowed");
        }
        ByteBuffer target = ByteBuffer.allocate(MIN_BYTES + text.length);
        target.putInt(Protocol.MAGIC);
        target.put((byte) Protocol.VERSION);
        target.put((byte) kindCode);
        target.putShort((short) text.length);
        target.putLong(cluster.value());
        target.putLong(sender.value());
        target.putLong(receiver.value());
        target.putLong(incarnation);
        target.put(text);
        target.putInt(Protocol.checksum(target, 0, ADDRESS_AT + text.length));
        return target.array();
    }

    /**
     * Returns the version in a greeting. At least {@link Protocol#PREAMBLE_BYTES} bytes must be available.
     *
     * @throws MalformedFrameException if the bytes do not begin like a greeting
     */
    public static int versionOf(ByteBuffer source) throws MalformedFrameException {
        int at = source.position();
        int magic = source.getInt(at);
        if (magic >>> 16 == TLS_HANDSHAKE) {
            throw new MalformedFrameException(
                    "it uses TLS, but this node does not; configure TLS on this node, or let the"
                            + " other nodes accept plain text while the cluster moves to TLS");
        }
        if (magic != Protocol.MAGIC) {
            throw new MalformedFrameException("first bytes " + Protocol.hex(magic) + printable(magic)
                    + " are not the greeting of a node; only nodes of this cluster may use this port");
        }
        return source.get(at + 4) & 0xff;
    }

    /**
     * Returns the size of the greeting at the position of the source. At least {@link #MIN_BYTES} bytes must be
     * available.
     *
     * @throws MalformedFrameException if the length of the address exceeds the limit
     */
    public static int sizeOf(ByteBuffer source) throws MalformedFrameException {
        int length = source.getShort(source.position() + ADDRESS_LENGTH_AT) & 0xffff;
        if (length > MAX_ADDRESS_BYTES) {
            throw new MalformedFrameException(
                    "greeting with an address of " + length + " bytes; at most " + MAX_ADDRESS_BYTES + " are allowed");
        }
        return MIN_BYTES + length;
    }

    /**
     * Decodes a complete greeting.
     *
     * @throws MalformedFrameException if it is damaged
     */
    public static Greeting decode(ByteBuffer source) throws MalformedFrameException {
        int start = source.position();
        int size = sizeOf(source);
        Protocol.requireChecksum("greeting", source, start, start + size - Protocol.CHECKSUM_BYTES);
        byte[] text = new byte[size - MIN_BYTES];
        source.get(start + ADDRESS_AT, text);
        source.position(start + size);
        return new Greeting(
                source.get(start + 5) & 0xff,
                new ClusterId(source.getLong(start + 8)),
                new NodeId(source.getLong(start + 16)),
                new NodeId(source.getLong(start + 24)),
                source.getLong(start + 32),
                new String(text, StandardCharsets.UTF_8));
    }

    private static String printable(int magic) {
        StringBuilder text = new StringBuilder(" (\"");
        for (int shift = 24; shift >= 0; shift -= 8) {
            int character = magic >> shift & 0xff;
            text.append(character >= 0x20 && character < 0x7f ? (char) character : '.');
        }
        return text.append("\")").toString();
    }
}
