package io.jangada.contract;

import java.util.ArrayDeque;
import java.util.Deque;

/** The nodes and hosts of a test, which are closed in the reverse order of their start. */
public final class OpenedParts implements AutoCloseable {
    private final Deque<Runnable> closers = new ArrayDeque<>();

    public synchronized void add(Runnable closer) {
        closers.push(closer);
    }

    @Override
    public synchronized void close() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
