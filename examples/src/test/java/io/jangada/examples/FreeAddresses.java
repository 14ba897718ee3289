package io.jangada.examples;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Addresses of this machine with ports that no program uses. */
final class FreeAddresses {
    private FreeAddresses() {}

    /** Returns different addresses as {@code host:port}. They were free a moment ago. */
    static List<String> take(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ServerSocket socket = reserve();
            sockets.add(socket);
            addresses.add("127.0.0.1:" + socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return addresses;
    }

    /**
     * Opens a free port below those that the system gives to outgoing connections. Otherwise, one of them could take
     * the port before its server starts.
     */
    private static ServerSocket reserve() throws IOException {
        while (true) {
            try {
                int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                // Another program uses this port.
            }
        }
    }
}
