package io.jangada.transport.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The answer to a {@link Greeting}. Its layout is the same in all versions, so that a node can explain a refusal to
 * nodes of other versions.
 *
 * @param version the version of the responder
 * @param code {@link #ACCEPTED}, or the code of a {@link RefusalReason}, which may be one that this version does not
 *     know
 * @param incarnation the incarnation of the responder, or 0. A refusal has one only if it {@linkplain #isRefusalOfGroup
 *     comes from an existing group}
 * @param text the explanation of a refusal, truncated to {@link #MAX_TEXT_BYTES}; otherwise the {@link #announcement}
 */
public record GreetingAnswer(int version, int code, long incarnation, String text) {

    /** The code for an accepted connection. */
    public static final int ACCEPTED = 0;

    /** The size in bytes of an answer without text. */
    public static final int MIN_BYTES = 20;

    /** The maximum size of the text in bytes. */
    public static final int MAX_TEXT_BYTES = 500;

    /** The maximum size of an answer in bytes. */
    public static final int MAX_BYTES = MIN_BYTES + MAX_TEXT_BYTES;

    private static final int INCARNATION_AT = 8;
    private static final int TEXT_AT = 16;

    /** Returns an accepting answer without an announcement, for a look-up or a question. */
    public static GreetingAnswer accepted(long incarnation) {
        return new GreetingAnswer(Protocol.VERSION, ACCEPTED, incarnation, "");
    }

    public static GreetingAnswer accepted(long incarnation, Announcement announcement) {
        return new GreetingAnswer(Protocol.VERSION, ACCEPTED, incarnation, announcement.toText());
    }

    public static GreetingAnswer refused(RefusalReason reason, String text) {
        return new GreetingAnswer(Protocol.VERSION, reason.code(), 0, text);
    }

    /** Returns a refusal of a responder that belongs to a group with an identity. */
    public static GreetingAnswer refusedByGroup(RefusalReason reason, long incarnation, String text) {
        return new GreetingAnswer(Protocol.VERSION, reason.code(), incarnation, text);
    }

    /** Returns whether the responder belongs to an existing group that does not know the dialer. */
    public boolean isRefusalOfGroup() {
        return code == RefusalReason.OTHER_INCARNATION.code() || (!isAccepted() && incarnation != 0);
    }

    public boolean isAccepted() {
        return code == ACCEPTED;
    }

    /** Returns the release and the groups in an accepting answer. */
    public Announcement announcement() {
        return Announcement.ofText(text);
    }

    /** Returns the encoded answer. */
    public byte[] encode() {
        byte[] whole = text.getBytes(StandardCharsets.UTF_8);
        byte[] cut = whole.length <= MAX_TEXT_BYTES ? whole : Arrays.copyOf(whole, MAX_TEXT_BYTES);
        ByteBuffer target = ByteBuffer.allocate(MIN_BYTES + cut.length);
        target.putInt(Protocol.MAGIC);
        target.put((byte) version);
        target.put((byte) code);
        target.putShort((short) cut.length);
        target.putLong(incarnation);
        target.put(cut);
        target.putInt(Protocol.checksum(target, 0, TEXT_AT + cut.length));
        return target.array();
    }

    /**
     * Returns the size of the answer at the position of the source. At least {@link #MIN_BYTES} bytes must be
     * available.
     *
     * @throws MalformedFrameException if the bytes do not begin like an answer
     */
    public static int sizeOf(ByteBuffer source) throws MalformedFrameException {
        int at = source.position();
        int magic = source.getInt(at);
        if (magic != Protocol.MAGIC) {
            throw new MalformedFrameException("first bytes " + Protocol.hex(magic)
                    + " are not the answer of a node; check the port in the address of the peer");
        }
        int text = source.getShort(at + 6) & 0xffff;
        if (text > MAX_TEXT_BYTES) {
            throw new MalformedFrameException(
                    "answer with a text of " + text + " bytes; at most " + MAX_TEXT_BYTES + " are allowed");
        }
        return MIN_BYTES + text;
    }

    /**
     * Decodes a complete answer.
     *
     * @throws MalformedFrameException if it is damaged
     */
    public static GreetingAnswer decode(ByteBuffer source) throws MalformedFrameException {
        int start = source.position();
        int size = sizeOf(source);
        Protocol.requireChecksum("answer", source, start, start + size - Protocol.CHECKSUM_BYTES);
        byte[] text = new byte[size - MIN_BYTES];
        source.get(start + TEXT_AT, text);
        source.position(start + size);
        return new GreetingAnswer(
                source.get(start + 4) & 0xff,
                source.get(start + 5) & 0xff,
                source.getLong(start + INCARNATION_AT),
                new String(text, StandardCharsets.UTF_8));
    }
}
