package io.jangada.server.api;

import java.time.Duration;

/**
 * The limits of one call.
 *
 * @param requestTimeout the maximum duration
 * @param slowRequest a call that takes longer is logged; zero disables the log lines
 */
record CallLimits(Duration requestTimeout, Duration slowRequest) {

    /** Returns the limits for calls that wait for other clients or hash passwords, which is not worth a log line. */
    CallLimits forWaiting() {
        return new CallLimits(requestTimeout, Duration.ZERO);
    }
}
