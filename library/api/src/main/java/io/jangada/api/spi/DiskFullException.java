package io.jangada.api.spi;

import java.io.IOException;

/**
 * Thrown by a {@link Storage} that cannot allocate the space for a write. The call has written nothing, and the storage
 * stays usable. The node waits for space, and repeats the call.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message) {
        super(message);
    }
}
