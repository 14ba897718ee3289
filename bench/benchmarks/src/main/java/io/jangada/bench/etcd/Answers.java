package io.jangada.bench.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;

/** Decodes and checks the answers of a server. A wrong answer causes an {@link IllegalStateException}. */
public final class Answers {
    private Answers() {}

    /** Decodes a message without copying its keys and values. Do not modify the array after this call. */
    public static <T> T decode(Parser<T> parser, byte[] message) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(message).newCodedInput();
        in.enableAliasing(true);
        try {
            return parser.parseFrom(in);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("wrong answer: " + e.getMessage(), e);
        }
    }

    public static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException("wrong answer: " + problem);
        }
    }

    public static void requireEqual(String name, long actual, long expected) {
        if (actual != expected) {
            throw new IllegalStateException("wrong answer: " + name + " is " + actual + " instead of " + expected);
        }
    }
}
