package io.jangada;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Resources that are closed together, in the reverse order of their opening. Thread-safe. */
final class Resources implements Closeable {
    private final Deque<Closeable> opened = new ArrayDeque<>(2);

    synchronized void add(Closeable resource) {
        opened.push(resource);
    }

    /** Closes each resource once, even if another one throws an exception. */
    @Override
    public synchronized void close() throws IOException {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Throwable e) {
                closeAfter(e);
                throw e;
            }
        }
    }

    /** Closes the resources after a failure, and adds further failures to it. */
    synchronized void closeAfter(Throwable cause) {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Throwable e) {
                if (!e.equals(cause)) {
                    cause.addSuppressed(e);
                }
            }
        }
    }
}
