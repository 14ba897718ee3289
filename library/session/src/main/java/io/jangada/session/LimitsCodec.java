package io.jangada.session;

import java.nio.ByteBuffer;

/** Encodes and decodes {@link SessionLimits}. Commands and snapshots use the same encoding. */
final class LimitsCodec {
    static final int BYTES = 24;

    private LimitsCodec() {}

    static void put(SessionLimits limits, ByteBuffer target) {
        target.putLong(limits.timeToLiveMillis())
                .putInt(limits.maxSessions())
                .putInt(limits.maxResultsPerSession())
                .putLong(limits.maxResultBytes());
    }

    /** Reads limits from the next {@link #BYTES} bytes. */
    static SessionLimits get(ByteBuffer source) throws SessionFormatException {
        long timeToLiveMillis = source.getLong();
        int maxSessions = source.getInt();
        int maxResultsPerSession = source.getInt();
        long maxResultBytes = source.getLong();
        try {
            return new SessionLimits(timeToLiveMillis, maxSessions, maxResultsPerSession, maxResultBytes);
        } catch (IllegalArgumentException e) {
            SessionFormatException outOfRange = new SessionFormatException("Invalid session limits: " + e.getMessage());
            outOfRange.initCause(e);
            throw outOfRange;
        }
    }
}
