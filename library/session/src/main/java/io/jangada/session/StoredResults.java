package io.jangada.session;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.SessionListener;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;

/**
 * Converts results for the session table. The state is right even if the codec fails, so the table then stores a marker
 * and the node continues.
 */
final class StoredResults {
    private static final byte[] NULL = HexFormat.of().parseHex("ff6a9c41e07b52d8a3f1c60d94be2700");
    private static final byte[] LOST = HexFormat.of().parseHex("ff6a9c41e07b52d8a3f1c60d94be2701");

    private StoredResults() {}

    static <R> byte[] encode(ResultCodec<R> codec, R result) {
        try {
            return requireNonNull(codec.encode(result));
        } catch (OutOfMemoryError e) {
            throw e; // The other members store the result, so this table would differ from theirs.
        } catch (Throwable e) {
            if (result == null) {
                return NULL;
            }
            SessionListener.Current.get().codecFailed(e);
            return LOST;
        }
    }

    /** Returns the reply to a repeated command. */
    static <R> SessionReply<R> reply(ResultCodec<R> codec, byte[] stored) {
        if (Arrays.equals(stored, LOST)) {
            return lost("ResultCodec.encode threw an exception or returned null");
        }
        try {
            // NullAway rejects a literal null for a type variable.
            R none = Collections.<R>singletonList(null).get(0);
            return new SessionReply.Done<>(Arrays.equals(stored, NULL) ? none : codec.decode(stored), true);
        } catch (Throwable e) {
            SessionListener.Current.get().codecFailed(e);
            return lost("ResultCodec.decode threw " + e);
        }
    }

    private static <R> SessionReply<R> lost(String why) {
        return new SessionReply.ResultLost<>("The command took effect, but its result is lost: " + why
                + ". Correct the codec, and do not repeat the command");
    }
}
