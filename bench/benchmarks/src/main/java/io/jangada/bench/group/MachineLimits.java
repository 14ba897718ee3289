package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.Latencies;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The speed of the disk and the loopback interface without any replication.
 *
 * @param direct whether the writes bypass the file cache, where the file system allows that
 * @param syncMicros the median time of a small write and its sync, while three threads write to their own files
 * @param roundTripMicros the median time for a small message and its echo on blocking sockets
 * @param bytesPerSecond the total rate of three threads that sync after each MiB
 */
record MachineLimits(boolean direct, double syncMicros, double roundTripMicros, double bytesPerSecond) {
    private static final int SMALL_BYTES = 300;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int FILE_BYTES = 32 << 20;
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** A rate needs more time than a median, because each pause of the disk changes it. */
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Measures the limits with and without the file cache. */
    static List<MachineLimits> measure(Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Disk disk = RealDisk.open(folder);
            createFiles(disk);
            double roundTrip = roundTrips(threads).median();
            List<MachineLimits> limits = new ArrayList<>();
            for (boolean direct : List.of(true, false)) {
                // Small writes come first, because large ones leave large pages in the cache, which are slower to sync.
                double sync = writes(threads, disk, direct, direct ? Disk.BLOCK_BYTES : SMALL_BYTES)
                        .median();
                double rate = writes(threads, disk, direct, LARGE_BYTES).perSecond() * LARGE_BYTES;
                limits.add(new MachineLimits(direct, sync, roundTrip, rate));
            }
            return limits;
        } catch (ExecutionException e) {
            throw new IOException("cannot measure the disk of " + parent + ": " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
            BenchFolder.end(folder);
        }
    }

    /** Writes the files once, so that the measured syncs change no metadata. */
    private static void createFiles(Disk disk) throws IOException {
        ByteBuffer data = disk.allocate(LARGE_BYTES).put(Load.randomBytes(LARGE_BYTES));
        for (int node = 0; node < Cluster.NODES; node++) {
            disk.create("file-" + node).close();
            try (DiskFile file = disk.openForBlocks("file-" + node)) {
                for (long position = 0; position < FILE_BYTES; position += LARGE_BYTES) {
                    file.write(data.rewind(), position);
                }
                file.force(true);
            }
        }
    }

    private static Load.Result writes(ExecutorService threads, Disk disk, boolean direct, int bytes)
            throws IOException, InterruptedException, ExecutionException {
        ByteBuffer data =
                disk.allocate(LARGE_BYTES).put(Load.randomBytes(bytes)).flip();
        Latencies latencies = new Latencies();
        List<Callable<Boolean>> writers = new ArrayList<>();
        for (String name : disk.list()) {
            writers.add(() -> {
                try (DiskFile file = direct ? disk.openForBlocks(name) : disk.open(name)) {
                    repeat(latencies, bytes == LARGE_BYTES ? LONG_NANOS : SHORT_NANOS, count -> {
                        file.write(data.duplicate(), (count % (FILE_BYTES / bytes)) * bytes);
                        file.force(false);
                    });
                }
                return true;
            });
        }
        for (Future<Boolean> writer : threads.invokeAll(writers)) {
            writer.get();
        }
        return Load.Result.of(latencies.summary());
    }

    private static Load.Result roundTrips(ExecutorService threads) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(listener.getInetAddress(), listener.getLocalPort());
                Socket server = listener.accept()) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            threads.submit(() -> server.getInputStream().transferTo(server.getOutputStream()));
            byte[] message = new byte[SMALL_BYTES];
            DataInputStream echo = new DataInputStream(client.getInputStream());
            Latencies latencies = new Latencies();
            repeat(latencies, SHORT_NANOS, count -> {
                client.getOutputStream().write(message);
                echo.readFully(message);
            });
            return Load.Result.of(latencies.summary());
        }
    }

    private static void repeat(Latencies latencies, long nanos, Operation operation) throws IOException {
        long count = 0;
        do {
            long begin = System.nanoTime();
            operation.run(count++);
            latencies.ended(System.nanoTime() - begin, null);
        } while (System.nanoTime() - latencies.beginNanos() < nanos);
    }

    private interface Operation {
        void run(long count) throws IOException;
    }
}
