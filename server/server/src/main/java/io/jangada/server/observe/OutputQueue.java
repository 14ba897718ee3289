package io.jangada.server.observe;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/**
 * A bounded queue with one thread that writes to an output of the process. If the output blocks, only that thread
 * waits. A full queue drops and counts lines until it is empty again. Thread-safe.
 *
 * <p>Logback's {@code AsyncAppender} does not count the events that it drops, does not limit their size, and leaves
 * other writers to standard error blocked, such as the log of gRPC and the handler of uncaught exceptions.
 */
public final class OutputQueue {
    private static final long MAX_BYTES = 1 << 20;

    /** The memory of a queued write without its text. */
    private static final int WRITE_BYTES = 256;

    /** The time that a process waits for all its outputs before it exits. */
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(5);

    private static final List<OutputQueue> ALL = new CopyOnWriteArrayList<>();
    private static final LongAdder DROPPED = new LongAdder();

    private final String name;
    private final ThreadPoolExecutor writer;
    private long queuedBytes;
    private int unfinished;

    /** The lines that were dropped since the queue became full. */
    private long gapLines;

    OutputQueue(String name) {
        this.name = name;
        this.writer = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "jangada-output");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Returns a queue for which {@link #flushAll} waits. */
    public static OutputQueue ofProcess(String name) {
        OutputQueue queue = new OutputQueue(name);
        ALL.add(queue);
        return queue;
    }

    /** Waits until the outputs of the process have all queued lines, but at most five seconds. */
    public static void flushAll() {
        long deadlineNanos = System.nanoTime() + EXIT_LIMIT.toNanos();
        ALL.forEach(queue -> queue.flush(deadlineNanos));
    }

    /** Returns the number of lines that all queues have dropped. */
    static long droppedLines() {
        return DROPPED.sum();
    }

    /** Returns a stream that writes to the target through this queue. */
    public PrintStream before(PrintStream target, Charset charset) {
        OutputStream queued = new OutputStream() {
            @Override
            public void write(int oneByte) {
                write(new byte[] {(byte) oneByte}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
                int lines = 0;
                for (byte each : copy) {
                    lines += each == '\n' ? 1 : 0;
                }
                add(length, lines, () -> {
                    target.write(copy, 0, length);
                    target.flush();
                });
            }
        };
        return new PrintStream(queued, false, charset);
    }

    /** Queues a write of this many bytes and lines, or drops it. */
    synchronized void add(int bytes, int lines, Runnable write) {
        if (gapLines > 0 || queuedBytes >= MAX_BYTES) {
            gapLines += lines;
            DROPPED.add(lines);
            return;
        }
        long size = (long) bytes + WRITE_BYTES;
        writer.execute(() -> {
            try {
                write.run();
            } finally {
                written(size);
            }
        });
        queuedBytes += size;
        unfinished++;
    }

    private void written(long size) {
        long lost = 0;
        synchronized (this) {
            queuedBytes -= size;
            if (queuedBytes == 0) {
                lost = gapLines;
                gapLines = 0;
            }
        }
        if (lost > 0) {
            LoggerFactory.getLogger(OutputQueue.class)
                    .warn("dropped {} lines, because {} was blocked or slow. Check its reader or its disk", lost, name);
        }
        // A flush also waits for the warning.
        synchronized (this) {
            unfinished--;
            notifyAll();
        }
    }

    /** Waits until all queued writes have ended, or until the deadline. */
    synchronized void flush(long deadlineNanos) {
        try {
            while (unfinished > 0 && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits as {@link #flushAll} does, and ends the thread. Add no writes after this call. */
    void close() {
        flush(System.nanoTime() + EXIT_LIMIT.toNanos());
        writer.shutdown();
        ALL.remove(this);
    }
}
