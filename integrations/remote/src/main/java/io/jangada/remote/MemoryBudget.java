package io.jangada.remote;

/** Counts the memory that the requests and results of a server use. Thread-safe. */
final class MemoryBudget {
    /** One connection can use one of this many parts, so that a slow client does not stop the others. */
    static final int SHARES = 4;

    /** Covers the objects of a request, and a reply without a result. */
    private static final long REQUEST_BYTES = 4 << 10;

    private final long limitBytes;
    private long usedBytes;

    MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    static long costOf(int payloadBytes) {
        return REQUEST_BYTES + Math.max(0, payloadBytes);
    }

    /** Returns the share for a new connection. */
    Share newShare() {
        return new Share();
    }

    /** The memory of one connection. */
    final class Share {
        private long ownBytes;

        /** Reserves bytes if they fit, and returns whether they did. A negative number always fits. */
        boolean reserve(long bytes) {
            synchronized (MemoryBudget.this) {
                if (usedBytes + bytes > limitBytes || ownBytes + bytes > limitBytes / SHARES) {
                    return false;
                }
                usedBytes += bytes;
                ownBytes += bytes;
                return true;
            }
        }

        void release(long bytes) {
            reserve(-bytes);
        }
    }
}
