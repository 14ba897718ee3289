package io.jangada.server.net;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a request fails with a known error. It has no stack trace, because it only carries a response to the
 * client.
 */
public final class ServerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ServerError error;

    private final @Nullable Limit limit;

    public ServerException(ServerError error) {
        this(error, error.limit());
    }

    /** Creates the rejection "too many requests". */
    public ServerException(Limit limit) {
        this(ServerError.TOO_MANY_REQUESTS, limit);
    }

    private ServerException(ServerError error, @Nullable Limit limit) {
        super(error.text(), null, false, false);
        this.error = error;
        this.limit = limit;
    }

    /** Returns the limit that has caused the error, or null. */
    public @Nullable Limit limit() {
        return limit;
    }

    public ServerError error() {
        return error;
    }
}
