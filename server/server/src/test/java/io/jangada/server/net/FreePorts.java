package io.jangada.server.net;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds ports for servers that start later. */
public final class FreePorts {
    private static final int FIRST = 10_000;
    /** From this port on, the system can give a free port to any other socket before the server starts. */
    private static final int FIRST_EPHEMERAL = 32_768;

    /** A UDP socket claims each port until the JVM ends, so that no other test, in any process, gets it too. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private FreePorts() {}

    /** Returns this many different free ports on the loopback address. */
    public static synchronized List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, FIRST_EPHEMERAL);
            try {
                CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                ports.add(port);
            } catch (BindException e) {
                // Another test or program uses this port.
            }
        }
        return ports;
    }
}
