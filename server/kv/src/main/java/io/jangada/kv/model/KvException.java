package io.jangada.kv.model;

import org.jspecify.annotations.Nullable;

/** Thrown if a request breaks a rule of the store. The request has had no effect. */
public final class KvException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final KvError error;

    public KvException(KvError error) {
        super(error.text());
        this.error = error;
    }

    /** Throws an exception unless the error is null. */
    public static void throwIf(@Nullable KvError error) {
        if (error != null) {
            throw new KvException(error);
        }
    }

    public KvError error() {
        return error;
    }
}
