package io.jangada.labs.kv;

import io.jangada.labs.Rpc;
import io.jangada.session.SessionReply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The reply of a server to a client. */
sealed interface KvReply {
    /** The command may or may not be executed. The client must send it again, to another server. */
    record WrongLeader() implements KvReply {}

    /** The client has this session now. */
    record Opened(long sessionId) implements KvReply {}

    /** The command was executed exactly once. */
    record Done(String result) implements KvReply {}

    /** The session layer has rejected the command. This is a failure of the lab. */
    record Failed(String why) implements KvReply {}

    static KvReply of(SessionReply<String> reply) {
        if (reply instanceof SessionReply.Done<String> done) {
            return new Done(done.result());
        }
        if (reply instanceof SessionReply.Opened<String> opened) {
            return new Opened(opened.sessionId());
        }
        return new Failed(reply.toString());
    }

    static Rpc encode(KvReply reply) {
        byte[] text = text(reply).getBytes(StandardCharsets.UTF_8);
        byte[] bytes =
                ByteBuffer.allocate(1 + text.length).put(kind(reply)).put(text).array();
        return new Rpc("KvReply", bytes, reply::toString);
    }

    private static byte kind(KvReply reply) {
        if (reply instanceof Done) {
            return 'd';
        }
        if (reply instanceof Opened) {
            return 'o';
        }
        return (byte) (reply instanceof WrongLeader ? 'w' : 'f');
    }

    private static String text(KvReply reply) {
        if (reply instanceof Done done) {
            return done.result();
        }
        if (reply instanceof Opened opened) {
            return Long.toString(opened.sessionId());
        }
        return reply instanceof Failed failed ? failed.why() : "";
    }

    static KvReply decode(byte[] bytes) {
        String text = new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8);
        return switch (bytes[0]) {
            case 'd' -> new Done(text);
            case 'o' -> new Opened(Long.parseLong(text));
            case 'w' -> new WrongLeader();
            case 'f' -> new Failed(text);
            default -> throw new IllegalArgumentException("cannot decode a key-value reply of kind " + bytes[0]);
        };
    }
}
