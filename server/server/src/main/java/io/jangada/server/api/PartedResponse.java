package io.jangada.server.api;

import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.IncomingCall;
import java.util.Arrays;
import java.util.List;

/**
 * The events of a large revision for a client without fragments. They are one message, which is sent while it is read.
 *
 * <p>A slow client holds no history. If a compaction removes a part of the message, the call fails, and the client
 * resumes its watch.
 */
final class PartedResponse {
    /** A larger revision is sent in parts, by {@link io.jangada.kv.model.WatchEvent#sizeBytes}. */
    static final long LEAST_BYTES = 2 << 20;

    /** The limit of a message, without its header. */
    static final long MAX_BYTES = Integer.MAX_VALUE - 1_024;

    private long unsentBytes;
    private boolean begun;

    /** @param eventBytes the length of all encoded events */
    PartedResponse(long eventBytes) {
        this.unsentBytes = eventBytes;
    }

    /** Returns whether the client has got a part, so that no other response may follow. */
    boolean hasBegun() {
        return begun;
    }

    /**
     * Sends encoded events.
     *
     * @param last whether the revision has no further ones
     */
    void send(IncomingCall call, byte[] header, byte[] watchId, List<byte[]> events, boolean last) {
        long bytes = events.stream().mapToLong(part -> part.length).sum();
        if (bytes > unsentBytes || (last && bytes < unsentBytes)) {
            throw new ServerException(ServerError.WATCH_INTERRUPTED);
        }
        for (byte[] part : events) {
            if (!begun) {
                begun = true;
                byte[] start = Arrays.copyOf(header, header.length + watchId.length + part.length);
                System.arraycopy(watchId, 0, start, header.length, watchId.length);
                System.arraycopy(part, 0, start, header.length + watchId.length, part.length);
                call.beginMessage((int) (header.length + watchId.length + unsentBytes));
                call.sendPart(start);
            } else {
                call.sendPart(part);
            }
            unsentBytes -= part.length;
        }
    }
}
