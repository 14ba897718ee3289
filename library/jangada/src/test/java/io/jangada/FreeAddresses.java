package io.jangada;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Addresses of this machine with ports that no program uses. */
public final class FreeAddresses {
    /** A UDP socket claims each port until the JVM ends, so that no other test, in any process, gets it too. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private FreeAddresses() {}

    /** Returns different addresses as {@code host:port}. */
    public static List<String> take(int count) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            addresses.add("127.0.0.1:" + next());
        }
        return addresses;
    }

    /** Returns a free port below those that the system gives to outgoing connections. */
    private static synchronized int next() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
            try {
                CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException e) {
                // Another test or program uses this port.
            }
        }
    }
}
