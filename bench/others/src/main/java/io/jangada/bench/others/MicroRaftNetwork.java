package io.jangada.bench.others;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A network for MicroRaft, which has none: one TCP connection to each other node, and one thread for each direction. A
 * message is a length and the bytes of {@link MicroRaftModels}.
 */
final class MicroRaftNetwork implements Transport {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Map<RaftEndpoint, BlockingQueue<RaftMessage>> queues = new ConcurrentHashMap<>();

    /** Sends messages to another node from now on. */
    void connect(RaftEndpoint node, int port) {
        BlockingQueue<RaftMessage> queue = new LinkedBlockingQueue<>();
        queues.put(node, queue);
        start("send-" + port, () -> {
            while (true) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    send(queue, socket);
                } catch (IOException e) {
                    // The other node has not started yet or has stopped. MicroRaft repeats lost messages.
                    queue.clear();
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        });
    }

    /** Receives messages from now on. */
    void listen(int port, Consumer<RaftMessage> receiver) throws IOException {
        ServerSocket server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        start("accept", () -> {
            while (true) {
                Socket socket = server.accept();
                start("receive", () -> receive(socket, receiver));
            }
        });
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        BlockingQueue<RaftMessage> queue = queues.get(target);
        if (queue != null) {
            queue.add(message);
        }
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return queues.containsKey(endpoint);
    }

    private static void send(BlockingQueue<RaftMessage> queue, Socket socket) throws IOException, InterruptedException {
        socket.setTcpNoDelay(true);
        MicroRaftModels models = new MicroRaftModels();
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        while (true) {
            byte[] bytes = models.bytes(queue.take());
            out.writeInt(bytes.length);
            out.write(bytes);
            if (queue.isEmpty()) {
                out.flush();
            }
        }
    }

    private static void receive(Socket socket, Consumer<RaftMessage> receiver) throws IOException {
        MicroRaftModels models = new MicroRaftModels();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES))) {
            while (true) {
                receiver.accept((RaftMessage) models.model(in.readNBytes(in.readInt())));
            }
        }
    }

    /** A task that runs until the process ends or a connection fails. */
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private static void start(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException e) {
                        System.err.println(name + " has ended: " + e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
