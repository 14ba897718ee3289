package io.jangada.verify.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Forwards connections to a server on loopback, but only a fixed number of bytes in each direction. */
final class StallingRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    StallingRelay(String endpoint, int limitBytes) throws IOException {
        int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        Thread.ofPlatform().daemon().start(() -> accept(port, limitBytes));
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept(int port, int limitBytes) {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.add(server);
                Thread.ofPlatform().daemon().start(() -> copy(client, server, limitBytes));
                Thread.ofPlatform().daemon().start(() -> copy(server, client, limitBytes));
            }
        } catch (IOException e) {
            // The relay or the server has ended.
        }
    }

    private static void copy(Socket from, Socket to, int limitBytes) {
        byte[] buffer = new byte[64 << 10];
        try {
            InputStream in = from.getInputStream();
            int left = limitBytes;
            for (int read; left > 0 && (read = in.read(buffer, 0, Math.min(left, buffer.length))) > 0; left -= read) {
                to.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException e) {
            // The connection has ended.
        }
    }

    /** Closes all connections, and refuses new ones. */
    void disconnect() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }
}
