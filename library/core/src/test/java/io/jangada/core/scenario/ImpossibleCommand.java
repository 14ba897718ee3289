package io.jangada.core.scenario;

/** Thrown by a well-formed command that the current state of its node does not permit. */
public final class ImpossibleCommand extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    ImpossibleCommand(String message) {
        super(message);
    }
}
