package io.jangada.testkit.conformance;

import io.jangada.api.internal.FolderTree;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** The folders, threads and open parts of one run of a check. Closing it releases them in reverse order. */
final class CheckScope implements Closeable {
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    /** Returns the resource, which is closed with this scope. */
    <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes a resource of this scope early. */
    void release(AutoCloseable resource) throws Exception {
        resources.removeIf(owned -> owned == resource);
        resource.close();
    }

    Path newFolder() throws IOException {
        Path folder = Files.createTempDirectory("jangada-conformance");
        resources.push(() -> FolderTree.delete(folder));
        return folder;
    }

    /** Runs a task on a new thread, which is interrupted when this scope closes. */
    <T> Future<T> inBackground(Callable<T> task) {
        FutureTask<T> future = new FutureTask<>(task);
        Thread thread = new Thread(future, "jangada-conformance-background");
        thread.setDaemon(true);
        thread.start();
        resources.push(() -> future.cancel(true));
        return future;
    }

    /** Returns pseudo-random bytes that depend only on the arguments. */
    static byte[] bytes(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        IOException failure = null;
        for (AutoCloseable resource = resources.poll(); resource != null; resource = resources.poll()) {
            try {
                resource.close();
            } catch (Exception e) {
                if (failure == null) {
                    failure = new IOException("Cannot close " + resource + ": " + e, e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
