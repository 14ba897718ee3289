package io.jangada.api.internal;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if bytes are not the encoding of an entry. The message names the invalid field and its value. A retry with the
 * same bytes fails again.
 */
public final class EntryFormatException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public EntryFormatException(String message) {
        super(message);
    }
}
