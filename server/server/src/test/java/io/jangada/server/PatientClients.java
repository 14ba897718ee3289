package io.jangada.server;

import com.linecorp.armeria.common.FlagsProvider;

/** Gives all clients of Armeria a minute for each step. By default, they have as little as a second. */
public final class PatientClients implements FlagsProvider {
    private static final long MINUTE_MILLIS = 60_000;

    @Override
    public int priority() {
        return 0;
    }

    @Override
    public Long defaultConnectTimeoutMillis() {
        return MINUTE_MILLIS;
    }

    @Override
    public Long defaultWriteTimeoutMillis() {
        return MINUTE_MILLIS;
    }

    @Override
    public Long defaultResponseTimeoutMillis() {
        return MINUTE_MILLIS;
    }

    @Override
    public Long defaultClientIdleTimeoutMillis() {
        return MINUTE_MILLIS;
    }
}
