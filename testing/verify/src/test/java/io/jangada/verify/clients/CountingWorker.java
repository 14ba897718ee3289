package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.verify.process.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/**
 * Writes the numbers 1, 2, 3, … to a key through a client, reads them, and watches the key with the same client. The
 * transaction of a number requires that the key has as many versions as there are smaller numbers, so each number is
 * written once, although the worker repeats failed calls.
 */
final class CountingWorker implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = 250_000_000;
    private static final int PROGRESS = 3;

    private final CompletableFuture<List<String>> held = new CompletableFuture<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong written = new AtomicLong();
    private final TestedClient client;
    private final String name;
    private final String key;
    private volatile boolean stopped;

    private CountingWorker(TestedClient client, String name) {
        this.client = client;
        this.name = name;
        this.key = "count/" + name;
    }

    /** Starts a thread that watches the key, {@linkplain TestedClient#hold takes a lock} and then counts. */
    static CountingWorker start(TestedClient client, String name, int ttlSeconds) {
        CountingWorker worker = new CountingWorker(client, name);
        Thread thread = new Thread(() -> worker.run(ttlSeconds), name);
        thread.setDaemon(true);
        thread.start();
        return worker;
    }

    private void run(int ttlSeconds) {
        try {
            client.watch(key);
            List<String> keys = client.hold(name, ttlSeconds);
            while (!stopped) {
                count();
                // Most clients create a watch in the background, so only an event shows that it exists.
                if (!held.isDone() && !client.watched().isEmpty()) {
                    held.complete(keys);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            end.complete(null);
        } catch (Exception | AssertionError e) {
            held.completeExceptionally(e);
            end.completeExceptionally(e);
        }
    }

    private void count() {
        try {
            long number = written.get() + 1;
            String next = Long.toString(number);
            boolean done = client.putAtVersion(key, number - 1, next);
            // The transaction has no effect if an earlier attempt had one although its call failed.
            assertThat(client.get(key)).as("%s, transaction %s", key, done).isEqualTo(next);
            written.set(number);
        } catch (Exception e) {
            failures.add(e.toString());
        }
    }

    /** Waits for the first event of the watch. Returns the keys that exist while the client renews their leases. */
    List<String> held() throws Exception {
        return held.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Waits until the client has written some more numbers. */
    void awaitProgress() {
        long enough = written.get() + PROGRESS;
        Waiting.until(
                name + " writes",
                LIMIT,
                () -> end.isDone() || written.get() >= enough,
                () -> String.join("\n", failures));
    }

    /** Stops writing. Checks the errors, and that the watch has reported each number once and in order. */
    void finish() throws Exception {
        stopped = true;
        end.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        // grpc-java reports UNKNOWN if the connection to the killed server ends while it writes a request.
        assertThat(failures)
                .as("errors of %s", name)
                .allMatch(text -> text.matches("(?is).*(unavailable|ConnectionFailedError|UNKNOWN: channel closed).*"));
        long first = Long.parseLong(client.watched().getFirst());
        List<String> numbers = LongStream.rangeClosed(first, written.get())
                .mapToObj(Long::toString)
                .toList();
        Waiting.until(
                name + " has watched " + written + " changes",
                LIMIT,
                () -> client.watched().size() >= numbers.size(),
                () -> client.watched().toString());
        assertThat(client.watched()).as("watch of %s", name).isEqualTo(numbers);
    }

    @Override
    public void close() {
        stopped = true;
        client.close();
    }
}
