package io.jangada.bench.locks;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** A process of {@link Locks}: server 1, 2 or 3, or the client. It answers requests until its input ends. */
public abstract class LockProgram {
    static final int CLIENT = 4;

    /** A lock for one thread. */
    public interface Mutex {
        void lockAndUnlock() throws Exception;
    }

    /**
     * Starts a server. Server n may use the ports at the positions n - 1, n + 2 and n + 5; the first is for clients.
     */
    protected abstract void serve(int number, Path folder, List<Integer> ports) throws Exception;

    protected abstract void connect(List<String> addresses) throws Exception;

    protected abstract Mutex mutex(String name);

    protected String answer(String[] request) throws Exception {
        if (request[0].equals("ready")) {
            return "ready";
        }
        int[] numbers = Stream.of(request).skip(1).mapToInt(Integer::parseInt).toArray();
        return Long.toString(rate(numbers[0], numbers[1], numbers[2], numbers[3]));
    }

    protected final void run(String[] args) throws Exception {
        int number = Integer.parseInt(args[0]);
        List<Integer> ports = Stream.of(args).skip(2).map(Integer::valueOf).toList();
        if (number == CLIENT) {
            connect(ports.subList(0, 3).stream()
                    .map(port -> "127.0.0.1:" + port)
                    .toList());
        } else {
            serve(number, Path.of(args[1]), ports);
        }
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try {
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                System.out.println(answer(line.split(" ")));
            }
        } catch (Exception e) {
            System.err.println(e + (e.getCause() == null ? "" : ": " + e.getCause()));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Returns the acquisitions per second of these threads on these locks. */
    private long rate(int threads, int locks, int warmUpSeconds, int seconds) throws Exception {
        mutex("ready").lockAndUnlock();
        LongAdder count = new LongAdder();
        AtomicBoolean over = new AtomicBoolean();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        List<Future<?>> loops = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            Mutex mutex = mutex("lock" + thread % locks);
            loops.add(pool.submit(() -> {
                while (!over.get()) {
                    mutex.lockAndUnlock();
                    count.increment();
                }
                return null;
            }));
        }
        TimeUnit.SECONDS.sleep(warmUpSeconds);
        long before = count.sum();
        long start = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        long rate = Math.round((count.sum() - before) * 1e9 / (System.nanoTime() - start));
        over.set(true);
        for (Future<?> loop : loops) {
            loop.get();
        }
        pool.shutdown();
        return rate;
    }
}
