package io.jangada.server.data;

import java.io.IOException;

/** Thrown if a server stops sending a backup. The bytes that have arrived are not at fault. */
public final class BrokenTransferException extends IOException {
    private static final long serialVersionUID = 1L;

    public BrokenTransferException(String message, Throwable cause) {
        super(message, cause);
    }
}
