package io.jangada.api.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileLock;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An open file whose operations ignore interrupts and keep the interrupt status. Thread-safe.
 *
 * <p>An interrupt closes a {@link java.nio.channels.FileChannel} for all its users and releases its locks. Opening it
 * again is not safe, because the interrupt may have hidden a failed sync. An {@link AsynchronousFileChannel} is not
 * interruptible, and with an executor that uses the calling thread, it makes the same system calls.
 */
public final class UninterruptibleChannel implements Closeable {
    /** Null on Windows, where the operating system transfers the data and an executor only reports the end. */
    private static final @Nullable ExecutorService TRANSFERS = DurableFiles.WINDOWS ? null : new CallingThread();

    private final AsynchronousFileChannel channel;

    private UninterruptibleChannel(AsynchronousFileChannel channel) {
        this.channel = channel;
    }

    public static UninterruptibleChannel open(Path path, OpenOption... options) throws IOException {
        return new UninterruptibleChannel(AsynchronousFileChannel.open(
                path, Set.copyOf(Arrays.asList(options)), TRANSFERS, PrivateFiles.fileAttributes(path)));
    }

    public long size() throws IOException {
        return channel.size();
    }

    /** Returns the number of bytes that were read, or -1 at the end of the file. */
    public int read(ByteBuffer target, long position) throws IOException {
        return await(channel.read(target, position));
    }

    /** Returns the number of bytes that were written. */
    public int write(ByteBuffer source, long position) throws IOException {
        return await(channel.write(source, position));
    }

    private static int await(Future<Integer> transfer) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return transfer.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public void force(boolean metadata) throws IOException {
        channel.force(metadata);
    }

    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    /**
     * Locks the file until this channel is closed. Returns null if another process holds a lock. The locked byte is
     * after the content, because on Windows and SMB a lock blocks the reads and writes of all other handles.
     */
    @Nullable
    FileLock tryLock(boolean shared) throws IOException {
        return channel.tryLock(Long.MAX_VALUE - 1, 1, shared);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Runs each task at once on the calling thread. It has no threads, so it never shuts down. */
    private static final class CallingThread extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
