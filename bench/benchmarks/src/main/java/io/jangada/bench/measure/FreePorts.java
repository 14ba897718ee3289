package io.jangada.bench.measure;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Finds ports for servers that start later. */
public final class FreePorts {
    private static final int FIRST = 10_000;
    /** From this port on, the system can give a free port to any other socket before the server starts. */
    private static final int FIRST_EPHEMERAL = 32_768;

    private FreePorts() {}

    /** Returns this many different free ports on the loopback address. */
    public static List<Integer> take(int count) throws IOException {
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, FIRST_EPHEMERAL);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                ports.add(socket.getLocalPort());
            } catch (BindException e) {
                // Another program uses this port.
            }
        }
        return List.copyOf(ports);
    }
}
