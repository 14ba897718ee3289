package io.jangada.labs;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Thrown by waiting methods of {@link LabTime} when the lab has ended. Do not catch it. */
public final class LabEnded extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    LabEnded() {
        super("the lab has ended", null, false, false);
    }

    /** Runs the body. If it throws any other exception, fails the lab and returns that exception. */
    static @Nullable Throwable guard(LabTime time, Runnable body) {
        try {
            body.run();
        } catch (LabEnded e) {
            // Expected at the end of the lab.
        } catch (RuntimeException | Error e) {
            time.fail(e);
            return e;
        }
        return null;
    }
}
