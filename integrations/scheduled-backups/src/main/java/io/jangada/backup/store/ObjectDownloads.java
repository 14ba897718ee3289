package io.jangada.backup.store;

import io.jangada.api.internal.SafeText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Downloads objects ahead of their use, and resumes a download after a broken connection. Not thread-safe. */
public final class ObjectDownloads implements AutoCloseable {
    static final int AHEAD_OBJECTS = 32;

    /** The limit for each object. The rest of a larger one waits in its connection. */
    static final int AHEAD_BYTES = 256 << 10;

    /** The pauses between attempts that get no further byte. They outlast a restart of the store. */
    private static final List<Integer> PAUSES_MILLIS = List.of(0, 500, 1000, 2000, 4000, 8000, 16_000);

    private final ObjectStore store;
    private final Executor executor;
    private final LongConsumer pauseNanos;
    private final Map<String, Download> ahead = new HashMap<>();
    private Iterator<String> expected = Collections.emptyIterator();

    /** A simulation passes {@code Runnable::run}, and a pause that returns at once. */
    public ObjectDownloads(ObjectStore store, Executor executor, LongConsumer pauseNanos) {
        this.store = store;
        this.executor = executor;
        this.pauseNanos = pauseNanos;
    }

    /** Returns downloads with real pauses, and with threads that end when they are idle. */
    public static ObjectDownloads parallel(ObjectStore store) {
        Executor threads = Executors.newCachedThreadPool(work -> {
            Thread thread = new Thread(work, "jangada-download");
            thread.setDaemon(true);
            return thread;
        });
        return new ObjectDownloads(store, threads, LockSupport::parkNanos);
    }

    public ObjectStore store() {
        return store;
    }

    /** Announces the distinct objects that are opened next, in order. It replaces the previous announcement. */
    public void expect(Iterator<String> names) {
        ahead.values().forEach(Download::close);
        ahead.clear();
        expected = names;
    }

    /**
     * Opens any object. Its stream throws {@link NoSuchFileException} if it is missing, or {@link ArchiveException}.
     */
    public InputStream open(String name) {
        while (ahead.size() < AHEAD_OBJECTS && expected.hasNext()) {
            Download next = new Download(expected.next());
            next.start = CompletableFuture.supplyAsync(next::readStart, executor);
            ahead.put(next.name, next);
        }
        Download started = ahead.remove(name);
        return started == null ? new Download(name) : started;
    }

    /** Also closes the store. */
    @Override
    public void close() {
        expect(Collections.emptyIterator());
        store.close();
    }

    /** One object. The executor owns the connection until {@link #start} is complete. */
    private final class Download extends ArrayInput {
        private final String name;
        private CompletableFuture<InputStream> start = CompletableFuture.completedFuture(nullInputStream());
        private @Nullable InputStream connection;
        private long position;

        Download(String name) {
            this.name = name;
        }

        InputStream readStart() {
            try {
                byte[] bytes = connect().readNBytes(AHEAD_BYTES);
                position = bytes.length;
                return new ByteArrayInputStream(bytes);
            } catch (IOException | RuntimeException e) {
                // The reader repeats the request if it needs this object, and then sees the failure.
                disconnect();
                return nullInputStream();
            }
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (start.join().available() > 0) {
                return start.join().read(target, from, length);
            }
            for (int failures = 0; ; failures++) {
                try {
                    int count = connect().read(target, from, length);
                    position += Math.max(0, count);
                    return count;
                } catch (IOException | RuntimeException e) {
                    boolean rejected = e instanceof ArchiveException && !(e instanceof StoreUnreachableException);
                    if (connection == null && (rejected || e instanceof NoSuchFileException)) {
                        throw e;
                    }
                    disconnect();
                    if (failures == PAUSES_MILLIS.size()) {
                        throw new StoreUnreachableException("cannot download the object " + name + " in "
                                + (failures + 1) + " attempts: " + SafeText.escape(e.getMessage(), 600)
                                + ". Repeat the command when the store works");
                    }
                    pauseNanos.accept(PAUSES_MILLIS.get(failures) * 1_000_000L);
                }
            }
        }

        private InputStream connect() throws IOException {
            connection = connection == null ? store.read(name, position) : connection;
            if (connection == null) {
                throw new NoSuchFileException(name);
            }
            return connection;
        }

        private void disconnect() {
            InputStream open = connection;
            try (open) {
                connection = null;
            } catch (IOException | RuntimeException e) {
                // No further byte is read from this connection.
            }
        }

        @Override
        public void close() {
            start.thenRun(this::disconnect);
        }
    }
}
