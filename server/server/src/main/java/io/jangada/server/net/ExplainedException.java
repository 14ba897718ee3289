package io.jangada.server.net;

import io.grpc.Status;

/**
 * Thrown if a request fails for a reason for which etcd has no error. The status contains Jangada's own text. It has no
 * stack trace, because it only carries a response to the client.
 */
public final class ExplainedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Status status;

    public ExplainedException(Status status) {
        super(status.getDescription(), null, false, false);
        this.status = status;
    }

    public Status status() {
        return status;
    }
}
