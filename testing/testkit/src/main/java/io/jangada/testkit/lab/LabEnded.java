package io.jangada.testkit.lab;

import java.io.Serial;

/** Thrown by waiting methods of {@link LabTime} when the lab has ended. Do not catch it. */
public final class LabEnded extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    LabEnded() {
        super("the lab has ended", null, false, false);
    }
}
