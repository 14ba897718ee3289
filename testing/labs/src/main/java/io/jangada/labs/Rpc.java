package io.jangada.labs;

import java.util.function.Supplier;

/** The bytes of a request or a reply. */
public final class Rpc {
    /** The reply to a call that needs no answer. */
    public static final Rpc EMPTY = new Rpc("Empty", new byte[0], () -> "");

    private final String kind;
    private final byte[] bytes;
    private final Supplier<String> text;

    /**
     * Creates a request or a reply.
     *
     * @param kind the type of the message, for example {@code AppendRequest}; for traces only
     * @param bytes the encoded content. Not copied; do not modify the array after this call.
     * @param text returns a short description; called only if a trace is written
     */
    public Rpc(String kind, byte[] bytes, Supplier<String> text) {
        this.kind = kind;
        this.bytes = bytes;
        this.text = text;
    }

    public String kind() {
        return kind;
    }

    /** Returns the encoded content. Do not modify the array. */
    public byte[] bytes() {
        return bytes;
    }

    public String text() {
        return text.get();
    }
}
