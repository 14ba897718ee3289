package io.jangada.bench.locks;

import static java.util.Objects.requireNonNull;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationBuilder;
import io.jangada.coordination.FencedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The members and a remote client of {@code jangada-coordination}, in plain text. */
public final class JangadaLocks extends LockProgram {
    private static final int HOLDING_THREADS = 50;

    private @Nullable Coordination started;

    public static void main(String[] args) throws Exception {
        new JangadaLocks().run(args);
    }

    private Coordination coordination() {
        return requireNonNull(started);
    }

    @Override
    protected void serve(int number, Path folder, List<Integer> ports) throws IOException {
        CoordinationBuilder builder =
                Coordination.builder().directory(folder).serveClients("127.0.0.1:" + ports.get(number - 1));
        for (int id = 1; id <= 3; id++) {
            String address = "127.0.0.1:" + ports.get(id + 2);
            builder = id == number ? builder.self(id, address) : builder.peer(id, address);
        }
        started = builder.insecure().start();
    }

    @Override
    protected void connect(List<String> addresses) throws IOException {
        started = Coordination.builder().insecure().connectTo(addresses).start();
    }

    @Override
    protected Mutex mutex(String name) {
        FencedLock lock = coordination().lock(name);
        return () -> {
            lock.lock();
            try {
                lock.token();
            } finally {
                lock.unlock();
            }
        };
    }

    @Override
    protected String answer(String[] request) throws Exception {
        return switch (request[0]) {
            case "hold" -> hold(Integer.parseInt(request[1]));
            case "renewals" -> Long.toString(coordination().status().renewals());
            case "index" ->
                Long.toString(coordination().node().orElseThrow().readBarrier().get());
            case "leader" ->
                Long.toString(coordination()
                        .node()
                        .orElseThrow()
                        .status()
                        .raft()
                        .leader()
                        .value());
            case "job" -> awaitJob(request[1]);
            default -> super.answer(request);
        };
    }

    /** Acquires locks and keeps them. Returns the number of locks that this instance holds. */
    private String hold(int locks) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Callable<Void> task = () -> {
            for (int i = next.getAndIncrement(); i < locks; i = next.getAndIncrement()) {
                coordination().lock("held" + i).lock();
            }
            return null;
        };
        ExecutorService pool = Executors.newFixedThreadPool(HOLDING_THREADS);
        pool.invokeAll(Collections.nCopies(HOLDING_THREADS, task));
        pool.shutdown();
        return Long.toString(coordination().status().holding());
    }

    private String awaitJob(String name) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(1);
        coordination().runOnOne(name, token -> running.countDown());
        running.await();
        return "runs";
    }
}
