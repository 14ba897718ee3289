package io.jangada.api.internal;

import io.jangada.core.model.Entry;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The reports of a state machine with sessions to its node. During a call of the node, the thread knows this object, so
 * the reports pass any wrapper of the state machine.
 */
public final class SessionCalls {
    /** The first bytes of a snapshot with a session table. */
    public static final int TABLE_MAGIC = 0x4A534553;

    private static final ThreadLocal<@Nullable SessionCalls> CURRENT = new ThreadLocal<>();

    private volatile @Nullable ObjLongConsumer<byte[]> clockLimiter;
    private volatile long logTimeMillis;
    private volatile long expiryMillis;
    private long refused;
    private boolean executed;
    private int snapshotStart;

    private final Consumer<Throwable> codecFailures;

    public SessionCalls(Consumer<Throwable> codecFailures) {
        this.codecFailures = codecFailures;
    }

    /** Starts a call of the state machine. */
    public void enter() {
        CURRENT.set(this);
    }

    /** Keeps the rest of the current call from its node. */
    public static void hide() {
        CURRENT.set(null);
    }

    public void exit() {
        CURRENT.set(null);
    }

    /** Reports the log time, and the time after which all current sessions have expired; 0 if there are none. */
    public static void announce(ObjLongConsumer<byte[]> clockLimiter, long logTimeMillis, long expiryMillis) {
        SessionCalls calls = CURRENT.get();
        if (calls != null) {
            calls.logTimeMillis = logTimeMillis;
            calls.expiryMillis = expiryMillis;
            calls.clockLimiter = clockLimiter;
        }
    }

    /** Reports a command that a session has executed, or one that has no session. */
    public static void count(boolean executed) {
        SessionCalls calls = CURRENT.get();
        if (calls != null) {
            calls.executed |= executed;
            calls.refused += executed ? 0 : 1;
        }
    }

    /** Reports an exception of the codec for results. */
    public static void codecFailed(Throwable why) {
        SessionCalls calls = CURRENT.get();
        if (calls != null) {
            calls.codecFailures.accept(why);
        }
    }

    /** Returns {@link NoSessionException#clockLimiter}, or null before the first report. Thread-safe. */
    public @Nullable ObjLongConsumer<byte[]> clockLimiter() {
        return clockLimiter;
    }

    /** Returns the earlier time if open sessions use a clock near it, and otherwise the later one. Thread-safe. */
    public long chooseTime(long earlierMillis, long laterMillis) {
        boolean isNearer = logTimeMillis - earlierMillis < laterMillis - logTimeMillis;
        return isNearer && earlierMillis < expiryMillis ? earlierMillis : laterMillis;
    }

    public long refused() {
        return refused;
    }

    public boolean hasExecuted() {
        return executed;
    }

    /** Returns whether the latest restored stream starts with a session table. */
    public boolean hasReadTable() {
        return snapshotStart == TABLE_MAGIC;
    }

    /** Returns whether an entry has the format of {@code SessionCommand.Execute}, for a session of an earlier entry. */
    public static boolean isExecute(Entry entry) {
        byte[] command = entry.payload();
        if (command.length < 38 || command[0] != 1 || command[1] != 2) {
            return false;
        }
        ByteBuffer fields = ByteBuffer.wrap(command);
        long sessionId = fields.getLong(10);
        long sequence = fields.getLong(18);
        long acknowledged = fields.getLong(26);
        return sessionId > 0
                && sessionId < entry.index()
                && acknowledged >= 0
                && acknowledged < sequence
                && fields.getInt(34) == command.length - 38;
    }

    /** Returns a stream that records the first bytes of a snapshot. */
    static InputStream watch(InputStream snapshot) {
        SessionCalls calls = CURRENT.get();
        return calls == null ? snapshot : calls.new Watched(snapshot);
    }

    private final class Watched extends FilterInputStream {
        private int seen;

        Watched(InputStream snapshot) {
            super(snapshot);
            snapshotStart = 0;
        }

        private void see(int value) {
            if (seen < Integer.BYTES) {
                seen++;
                snapshotStart = (snapshotStart << 8) | (value & 0xff);
            }
        }

        @Override
        public int read() throws IOException {
            int value = in.read();
            see(value);
            return value;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int count = in.read(target, from, length);
            for (int i = 0; i < Math.min(count, Integer.BYTES); i++) {
                see(target[from + i]);
            }
            return count;
        }
    }
}
