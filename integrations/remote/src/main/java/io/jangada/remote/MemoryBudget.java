package io.jangada.remote;

import io.jangada.api.GroupId;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the memory that the requests and results of a server use. Thread-safe.
 *
 * <p>On a host, the requests of one group get only a part of the memory that is still free, both of the server and of
 * the connection. So groups that do not answer leave memory for the others.
 */
final class MemoryBudget {
    /** One connection can use one of this many parts, so that a slow client does not stop the others. */
    static final int SHARES = 4;

    /** Covers the objects of a request, and a reply without a result. */
    private static final long REQUEST_BYTES = 4 << 10;

    /** In the last quarter of the memory, a group gets one of this many parts of the free memory. */
    private static final int SCARCE_PARTS = 64;

    private final Account server;
    private final boolean manyGroups;

    MemoryBudget(long limitBytes, boolean manyGroups) {
        this.server = new Account(limitBytes);
        this.manyGroups = manyGroups;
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
        private final Account own = new Account(server.limitBytes / SHARES);

        /** Reserves the bytes of a request if they fit, and returns whether they did. */
        boolean admit(GroupId group, long bytes) {
            synchronized (server) {
                if (manyGroups && !(own.isFair(group, bytes) && server.isFair(group, bytes))) {
                    return false;
                }
                boolean fits = reserve(bytes);
                if (fits) {
                    count(group, bytes);
                }
                return fits;
            }
        }

        /**
         * Ends a request, and reserves the bytes of its reply instead if they fit. Otherwise returns false, and the
         * bytes of the request stay reserved.
         */
        boolean exchange(GroupId group, long requestBytes, long replyBytes) {
            synchronized (server) {
                count(group, -requestBytes);
                return reserve(replyBytes - requestBytes);
            }
        }

        /** Releases the bytes of replies. */
        void release(long bytes) {
            synchronized (server) {
                reserve(-bytes);
            }
        }

        private boolean reserve(long bytes) {
            if (bytes > own.freeBytes || bytes > server.freeBytes) {
                return false;
            }
            own.freeBytes -= bytes;
            server.freeBytes -= bytes;
            return true;
        }

        private void count(GroupId group, long bytes) {
            if (manyGroups) {
                own.count(group, bytes);
                server.count(group, bytes);
            }
        }
    }

    private static final class Account {
        final long limitBytes;
        long freeBytes;

        /** The bytes of the requests in progress, for each group that has some. */
        private final Map<GroupId, Long> groupBytes = new HashMap<>();

        Account(long limitBytes) {
            this.limitBytes = limitBytes;
            this.freeBytes = limitBytes;
        }

        /** Returns whether a group may use further bytes. Its first request is always fair. */
        boolean isFair(GroupId group, long bytes) {
            Long used = groupBytes.get(group);
            long left = freeBytes - bytes;
            return used == null || used + bytes <= Math.max(left - limitBytes / 4, left / SCARCE_PARTS);
        }

        void count(GroupId group, long bytes) {
            groupBytes.merge(group, bytes, (used, more) -> used + more == 0 ? null : used + more);
        }
    }
}
