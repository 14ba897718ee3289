package io.jangada.transport.wire;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import java.nio.ByteBuffer;

/** The bytes that follow the accepting answer to a {@linkplain Greeting#isLookup look-up}. */
public record MembersAnswer(ClusterId cluster, Membership membership) {
    /** The maximum size in bytes: four times the largest membership that a leader appends. */
    public static final int MAX_BYTES = 1 << 20;

    /** Returns the encoded answer. */
    public byte[] encode() {
        byte[] members = MembershipCodec.encode(membership);
        ByteBuffer target = ByteBuffer.allocate(Long.BYTES + members.length + Protocol.CHECKSUM_BYTES);
        target.putLong(cluster.value()).put(members);
        return target.putInt(Protocol.checksum(target, 0, target.position())).array();
    }

    /**
     * Decodes all bytes that the responder has sent after its answer.
     *
     * @throws MalformedFrameException if they are incomplete or damaged
     */
    public static MembersAnswer decode(byte[] bytes) throws MalformedFrameException {
        int end = bytes.length - Protocol.CHECKSUM_BYTES;
        if (end < Long.BYTES) {
            throw new MalformedFrameException("the connection ended before the list of members");
        }
        ByteBuffer source = ByteBuffer.wrap(bytes);
        Protocol.requireChecksum("list of members", source, 0, end);
        byte[] members = new byte[end - Long.BYTES];
        source.get(Long.BYTES, members);
        try {
            return new MembersAnswer(new ClusterId(source.getLong(0)), MembershipCodec.decode(members));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("the list of members is invalid: " + e.getMessage());
        }
    }
}
