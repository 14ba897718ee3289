package io.jangada.node.apply;

/** Stops a node whose state differs from that of its group. The message has the reason and the remedy. */
final class UnusableStateException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    UnusableStateException(String message) {
        super(message);
    }
}
