package io.jangada.labs;

import java.io.Serial;

/** Thrown if a scenario detects a wrong result. The message names the expected and the actual one. */
public final class LabFailure extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    public LabFailure(String message) {
        super(message);
    }
}
