package io.jangada.objects;

/** Thrown if another command has succeeded with the idempotency key of a call. The call has changed nothing. */
public final class KeyReusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    KeyReusedException(String message) {
        super(message);
    }
}
