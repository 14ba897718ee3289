package io.jangada.server;

import io.jangada.server.cluster.ServerEvents;

/** Ignores the events of a server. */
public final class IgnoredEvents implements ServerEvents {
    @Override
    public void serving() {}

    @Override
    public void leader(String leader, long term) {}

    @Override
    public void removed() {}

    @Override
    public void failed(Throwable cause) {}
}
