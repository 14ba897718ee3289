package io.jangada.backup.store;

/** Thrown if a connection to the store fails, or the store is overloaded. A later attempt can succeed. */
public final class StoreUnreachableException extends ArchiveException {
    private static final long serialVersionUID = 1L;

    public StoreUnreachableException(String message) {
        super(message);
    }
}
