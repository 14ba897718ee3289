package io.jangada.server.api.message;

/** Thrown if a request contains an enum number that this server does not know. The client is newer or faulty. */
public final class UnknownEnumValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownEnumValueException(String what, int number) {
        super("etcdserver: unknown " + what + " " + number);
    }
}
