package io.jangada.kv.engine;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the store on disk is damaged. {@link StoreDamage#setAside} moves the damaged data away, so that a new store
 * can be opened in the same folder and filled from a snapshot.
 */
public final class DamagedStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedStoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
