package io.jangada.session;

import java.io.IOException;
import java.io.Serial;

/** Thrown if bytes are not a valid session command or session table. The message names the invalid field. */
public final class SessionFormatException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public SessionFormatException(String message) {
        super(message);
    }
}
